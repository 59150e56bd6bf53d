// The names that jobs list in `services`, as one container finds them. Pure.
#pragma once

#include "node/containerd/names/host_names.h"
#include "node/containerd/names/service_names.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::host::ctrd {

// The arguments must outlive it.
class DeclaredNames {
public:
    struct Asker {
        const placement::ContainerId& id;
        const LocalAddresses& addresses;
        const std::string& project;  // or network, in which the names are
    };

    // It leaves out the names in `taken`, and inserts there those that it adds to `out`.
    DeclaredNames(Asker asker, std::set<std::string>& taken, HostNames& out)
        : asker_(asker), taken_(taken), out_(out) {}

    // Adds all forms of one name. The arguments are an item of parts_by_name().
    void add(const std::string& service, const ServiceParts& parts);

private:
    using Address = std::optional<network::Ipv4>;

    [[nodiscard]] bool take(const std::string& name);
    [[nodiscard]] Address own_address(const ServedReplica& replica) const;
    [[nodiscard]] Address address_of(const NamedHost& host) const;
    [[nodiscard]] Address address_of(const ServedReplica& replica, const ServicePart& part,
                                     network::Ipv4 virtual_address) const;
    [[nodiscard]] std::vector<std::string> addresses_of(const ServiceParts& parts,
                                                        network::Ipv4 virtual_address) const;
    void add_headless(const std::string& name, const ServiceParts& parts,
                      network::Ipv4 virtual_address);
    void add_hosts(const std::string& name, const ServiceParts& parts);
    void add_host(const std::string& name, const NamedHost& host, bool is_in_file);

    Asker asker_;
    std::set<std::string>& taken_;
    HostNames& out_;
};

}  // namespace shoal::host::ctrd
