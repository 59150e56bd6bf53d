#include "node/compose/mounts.h"

#include "node/api/quantities.h"
#include "node/api/shell_word.h"
#include "node/compose/fields/handing_over.h"
#include "node/compose/fields/mount_sources.h"
#include "node/compose/loader/paths.h"
#include "node/compose/templates.h"
#include "node/compose/volume_drivers.h"
#include "node/job/docker_socket.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::string_view kSocket =
    "containerd's socket would give the container root access to its node; mount "
    "/var/run/docker.sock for a read-only Docker API";
constexpr std::string_view kVolumeTemplate =
    "a template here can only name a field such as {{.Task.Slot}}, and for an external volume only "
    "a field of .Service";

// Options of a mount that are accepted and ignored. add_remarks() reports those of propagation.
constexpr auto kNoMatter =
    std::to_array<std::string_view>({"z", "Z", "cached", "delegated", "consistent", "private",
                                     "rprivate", "slave", "rslave", "shared", "rshared"});

bool is_containerd_socket(std::string_view source) {
    return source == "/run/containerd/containerd.sock" ||
           source == "/var/run/containerd/containerd.sock";
}

std::string unknown_option_note(std::string_view option) {
    const bool looks_read_only = option.starts_with("ro") || option.starts_with("read");
    return "the option " + shown(option) + " is unknown" +
           (looks_read_only ? ", so the mount is writable, as in Docker; write 'ro'"
                            : ", and Docker Compose skips it too") +
           "; separate options with ','";
}

// "/var/lib/x" as part of a name: "var-lib-x".
std::string as_name(std::string_view path) {
    std::string out;
    for (const char c : path) {
        const bool good = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                          (c >= '0' && c <= '9') || c == '_' || c == '.';
        if (good) {
            out += c;
        } else if (!out.empty() && out.back() != '-') {
            out += '-';
        }
    }
    return out;
}

using job::Mount;
using job::MountKind;

// The words of the long form.
constexpr std::array<std::pair<std::string_view, MountKind>, 3> kTypes{
    {{"volume", MountKind::Volume}, {"bind", MountKind::Bind}, {"tmpfs", MountKind::Tmpfs}}};

class MountReader {
public:
    MountReader(const MountPlace& place, Problems& problems)
        : place_(place),
          problems_(problems),
          handing_over_({place.read, place.status, place.list}) {}

    void volumes(const Value& list) {
        if (list.kind == Value::Kind::Null) return;
        if (list.kind != Value::Kind::List) {
            problems_.unfit(list, "volumes", "a list of SOURCE:TARGET[:ro]");
            return;
        }
        for (std::size_t i = 0; i < list.items.size(); ++i) {
            const auto& item = list.items[i];
            says_writable_ = false;
            path_ = {"services", place_.service, "volumes", "[" + std::to_string(i) + "]"};
            if (item.kind == Value::Kind::Map) {
                long_form(item);
            } else if (const auto text = read_text(item, "volumes", problems_)) {
                short_form(item, *text);
            }
        }
    }

    void api_socket(const Value& flag) {
        const Mount socket{.target = "/var/run/docker.sock"};
        if (!is_said(flag) || !read_truth(flag, "use_api_socket", problems_).value_or(false))
            return;
        path_ = {"services", place_.service, "use_api_socket"};
        const auto is_it = [&](const Mount& one) {
            return job::is_docker_socket(one) && one.target == socket.target;
        };
        const bool is_ignored = left_out_on_request(path_, flag.mark, place_.ignored).has_value();
        if (is_ignored || std::ranges::none_of(out_.mounts, is_it))
            docker_socket(flag.mark, socket);
    }

    // Adds the empty subdirectories of the copies, except where they would hide another mount.
    void add_empty_directories(std::vector<std::string> targets) {
        for (const Mount& mount : out_.mounts) {
            targets.push_back(plain_path(mount.target));
        }
        for (const EmptyDirectory& directory : empty_directories_) {
            const auto collides = [&](const std::string& target) {
                return target.size() > directory.root.size() && overlap(target, directory.path);
            };
            if (std::ranges::any_of(targets, collides)) continue;
            // The other containers of a pod, and the volumes of the image, need mounts too.
            if (out_.mounts.size() >= job::kMountsMax / 2) {
                out_.remarks.push_back(
                    {directory.mark,
                     "volumes: there are too many empty directories, so those from " +
                         shown(directory.path) +
                         " on are left out; put a file into those that are needed"});
                return;
            }
            out_.mounts.push_back({.kind = MountKind::Tmpfs,
                                   .target = directory.path,
                                   .read_only = true,
                                   .mode = kEmptyDirectoryMode});
        }
    }

    Mounts take() { return std::move(out_); }

private:
    struct EmptyDirectory {
        Mark mark{};
        std::string root{};  // the target of the copied directory
        std::string path{};
    };

    void short_form(const Value& item, const std::string& text) {
        const auto first = text.find(':');
        if (first == std::string::npos) {
            anonymous(item.mark, text);
            return;
        }
        const auto second = text.find(':', first + 1);
        Mount mount{.source = text.substr(0, first),
                    .target = text.substr(
                        first + 1, second == std::string::npos ? second : second - first - 1)};
        auto rest = second == std::string::npos ? std::string_view{}
                                                : std::string_view{text}.substr(second + 1);
        while (!rest.empty()) {
            const auto option = rest.substr(0, rest.find(','));
            rest =
                option.size() == rest.size() ? std::string_view{} : rest.substr(option.size() + 1);
            if (option == "ro") {
                mount.read_only = true;
            } else if (option == "nocopy") {
                mount.copy = false;
            } else if (option == "rw") {
                says_writable_ = true;
            } else if (option.find(':') != std::string_view::npos) {
                problems_.unfit(item, "volumes",
                                "SOURCE:TARGET[:OPTIONS] with ro, rw or nocopy, separated by ','");
                return;
            } else if (std::find(kNoMatter.begin(), kNoMatter.end(), option) == kNoMatter.end()) {
                out_.refused.push_back(
                    {path_, item.mark, Treatment::Warned, unknown_option_note(option)});
            }
        }
        if (is_path(mount.source)) mount.kind = MountKind::Bind;
        sort(item.mark, std::move(mount));
    }

    void long_form(const Value& item) {
        Mount mount;
        std::string type;
        const auto text = [&](const char* key, std::string& into) {
            if (const auto* value = item.find(key)) {
                into = read_text(*value, key, problems_).value_or("");
            }
        };
        text("type", type);
        text("source", mount.source);
        text("target", mount.target);
        if (const auto* value = item.find("read_only")) {
            mount.read_only = read_truth(*value, "read_only", problems_).value_or(false);
            says_writable_ = !mount.read_only;
        }
        if (const auto* value = at(item, "volume").find("nocopy")) {
            mount.copy = !read_truth(*value, "nocopy", problems_).value_or(false);
        }
        if (const auto* value = at(item, "tmpfs").find("size")) {
            const auto size = value->is_scalar() ? api::parse_memory(value->text) : std::nullopt;
            if (!size) problems_.unfit(*value, "size", "a size, such as 64m");
            mount.size_bytes = size.value_or(0);
        }
        if (const auto* value = at(item, "tmpfs").find("mode")) {
            mount.mode = read_mode(*value, problems_).value_or(0);
        }
        const auto* const known = std::find_if(kTypes.begin(), kTypes.end(),
                                               [&](const auto& one) { return one.first == type; });
        if (type == "image") {
            out_.refused.push_back(
                {path_, item.mark, Treatment::NotYet, "images cannot be mounted"});
            return;
        }
        if (type == "npipe" || type == "cluster") {
            refuse(item.mark, "the types of mounts are volume, bind and tmpfs");
            return;
        }
        if (known == kTypes.end()) {
            problems_.unfit(at(item, "type").kind == Value::Kind::Null ? item : at(item, "type"),
                            "type", "volume, bind or tmpfs");
            return;
        }
        mount.kind = known->second;
        if (mount.kind == MountKind::Volume) mount.subpath = subpath_of(item);
        if (const auto* content = item.find("content")) {  // Coolify's way to bring a file along.
            out_.files.push_back(
                {.target = mount.target,
                 .content = to_blob(read_text(*content, "content", problems_).value_or(""))});
        } else if (mount.kind == MountKind::Tmpfs) {
            keep(item.mark, std::move(mount));
        } else if (mount.kind == MountKind::Volume && mount.source.empty()) {
            anonymous(item.mark, mount.target, mount.subpath);
        } else if (mount.kind == MountKind::Volume && is_path(mount.source)) {
            problems_.add(item.mark, "volumes: " + shown(mount.source) +
                                         " is a path; expected the name of a volume, or "
                                         "'type: bind'");
        } else {
            sort(item.mark, std::move(mount));
        }
    }

    std::string subpath_of(const Value& item) {
        const Value& value = at(at(item, "volume"), "subpath");
        if (value.text.empty() || !is_said(value)) return {};
        Path path = path_;
        path.insert(path.end(), {"volume", "subpath"});
        if (auto left_out = left_out_on_request(path, value.mark, place_.ignored)) {
            out_.refused.push_back(std::move(*left_out));
            return {};
        }
        auto out = plain_path(value.text);
        if (out == ".") return {};
        if (out.starts_with('/') || !job::is_plain_path("/" + out)) {
            problems_.unfit(value, "subpath", "a relative path inside the volume");
        }
        return out;
    }

    void anonymous(Mark mark, const std::string& target, const std::string& subpath = {}) {
        const auto name = place_.project + "_" + place_.service + "-" + as_name(target);
        out_.separate.insert(name);
        keep(mark, {.source = name, .target = target, .subpath = subpath});
    }

    // Decides by its source whether a mount is a volume, a folder of the host or a mistake.
    void sort(Mark mark, Mount mount) {
        if (mount.source.empty()) {
            problems_.add(mark, "volumes: the source is missing before ':" + mount.target +
                                    "'; expected a volume or a path (is a variable empty?)");
            return;
        }
        if (mount.kind == MountKind::Volume) {
            named(mark, std::move(mount));
        } else if (job::is_docker_socket_path(plain_path(mount.source))) {
            docker_socket(mark, mount);
        } else if (is_containerd_socket(mount.source)) {
            refuse(mark, kSocket);
        } else if (mount.source.starts_with('/')) {
            keep(mark, std::move(mount));
        } else {
            beside_the_file(mark, std::move(mount));
        }
    }

    // Releases refused this mount, so a script may name it with --allow-ignored.
    void docker_socket(Mark mark, const Mount& written) {
        if (auto left_out = left_out_on_request(path_, mark, place_.ignored)) {
            out_.refused.push_back(std::move(*left_out));
            return;
        }
        keep(mark, {.kind = MountKind::DockerSocket,
                    .target = plain_path(written.target),
                    .read_only = written.read_only});
    }

    void named(Mark mark, Mount mount) {
        const auto& declared = at(place_.root, "volumes");
        const auto* found = declared.find(mount.source);
        if (found == nullptr) {
            problems_.add(mark, shown(mount.source) +
                                    " is not defined; declare it under the top-level 'volumes', or "
                                    "begin a path with '/' or './'");
            return;
        }
        if (auto folder = bound_folder(*found); !folder.empty()) {
            mount.kind = MountKind::Bind;
            mount.source = is_path(folder) ? std::move(folder) : "./" + folder;
            if (!mount.subpath.empty()) {
                mount.source =
                    std::filesystem::path{mount.source} / std::exchange(mount.subpath, {});
            }
            says_writable_ = !mount.read_only;
            sort(mark, std::move(mount));
            return;
        }
        // Releases refused shares, and a service that came up without the key has a local volume.
        const bool is_share =
            share_refusal(*found).empty() &&
            !left_out_on_request({"volumes", mount.source, "driver_opts"}, mark, place_.ignored);
        if (is_share) mount = as_share(std::move(mount), *found);
        const auto& external = at(*found, "external");
        mount.external = external.kind == Value::Kind::Map ||
                         (is_said(external) && !is_empty_text(external) &&
                          read_truth(external, "external", problems_).value_or(false));
        const auto* name = found->find("name");
        if (name == nullptr) name = external.find("name");
        if (name != nullptr && !can_name_volume(name->text, mount.external)) {
            out_.refused.push_back({{"volumes", mount.source, "name"},
                                    name->mark,
                                    Treatment::NotYet,
                                    std::string{kVolumeTemplate}});
            name = nullptr;
        }
        const auto own = mount.external ? mount.source : place_.project + "_" + mount.source;
        mount.source = name == nullptr ? own : read_text(*name, "name", problems_).value_or(own);
        read_sharing(at(at(*found, "x-shoal"), "shared"), mount);
        keep(mark, std::move(mount));
    }

    void read_sharing(const Value& value, Mount& mount) {
        if (!is_said(value) || is_empty_text(value)) return;
        const bool is_shared = read_truth(value, "shared", problems_).value_or(true);
        if (mount.kind == MountKind::Volume) mount.shared = is_shared;
        if (is_shared) return;
        out_.separate.insert(mount.source);
        if (mount.kind != MountKind::Volume)
            problems_.add(value.mark, "shared: all replicas see the same files of a share");
    }

    // "./data", "../conf", "~/photos" as a path of this machine.
    std::string whole(const std::string& source) const {
        const auto path = is_in_home(source) ? std::filesystem::path{place_.home + source.substr(1)}
                                             : std::filesystem::path{place_.directory} / source;
        auto out = path.lexically_normal().string();
        if (out.size() > 1 && out.ends_with('/')) out.pop_back();
        return out;
    }

    // What is only read travels to whatever node the service runs on. What a container may write,
    // what is too large and what is in the home folder stays where it is, and the service goes
    // there.
    void beside_the_file(Mark mark, Mount mount) {
        const auto content = place_.read(mount.source);
        const bool is_file = content.has_value() && !is_in_home(mount.source);
        // Nobody reads an empty file: it is there to be written to. And who reads what another
        // service writes wants to see that.
        const auto path = plain_path(mount.source);
        const bool is_written =
            std::any_of(place_.written.begin(), place_.written.end(),
                        [&](const std::string& one) { return overlap(one, path); });
        const bool is_read = !is_written && (mount.read_only || (is_file && !says_writable_));
        // "./nginx.conf" would become a folder.
        const auto ending = std::filesystem::path{mount.source}.extension();
        const bool looks_like_file = !ending.empty() && ending != ".d" &&
                                     ending == std::filesystem::path{mount.target}.extension();
        const bool is_unread = !content && content.error().code == Errc::NotFound;
        if (is_unread || is_in_home(mount.source)) {
            if ((is_read || looks_like_file) && !check_source(mark, mount, looks_like_file)) return;
        } else if (is_read && copy(mark, mount)) {
            return;
        }
        mount.source = whole(mount.source);
        keep(mark, std::move(mount));
    }

    // Whether a source that has to exist is mounted. The node can mount what the user cannot read.
    bool check_source(Mark mark, const Mount& mount, bool is_file) {
        if (!place_.status || !place_.status(mount.source)) {
            // The path is not shortened, because the user has to type it.
            refuse(mark, "no such file or directory; " +
                             std::string{is_file ? "create " : "create it first: mkdir -p "} +
                             api::shell_word(whole(mount.source)));
            return false;
        }
        auto left_out = left_out_on_request(path_, mark, place_.ignored);
        if (left_out) out_.refused.push_back(*left_out);
        return !left_out;
    }

    // Puts a copy of the source into the job. False if it does not fit.
    bool copy(Mark mark, const Mount& mount) {
        auto handed = handing_over_.take(mount);
        if (!handed) return false;
        // A file that was empty stays a bind mount, which only the cluster state records.
        auto remark = "volumes: " + shown(mount.source) + " is a read-only copy" +
                      (mount.read_only ? "" : " (unless it was empty at the first 'shoal up')") +
                      ", so an edit takes effect with the next 'shoal up'";
        if (!mount.read_only) remark += "; with ':rw' the container may write to it";
        out_.travelling.push_back(mount);
        out_.travelling.back().source = whole(mount.source);
        out_.remarks.push_back({mark, std::move(remark)});
        if (handed->is_folder) {  // Nothing of what the image has there is seen.
            keep(mark, {.kind = MountKind::Tmpfs,
                        .target = mount.target,
                        .read_only = true,
                        .mode = 0755});
        }
        for (auto& path : handed->empty_directories) {
            empty_directories_.push_back({mark, plain_path(mount.target), std::move(path)});
        }
        std::move(handed->files.begin(), handed->files.end(), std::back_inserter(out_.files));
        return true;
    }

    void refuse(Mark mark, std::string_view why) {
        out_.refused.push_back({path_, mark, Treatment::Refused, std::string{why}});
    }

    void keep(Mark mark, Mount mount) {
        if (!mount.target.starts_with('/') || mount.target == "/") {
            problems_.add(mark,
                          "volumes: " + shown(mount.target) +
                              " is not a valid mount target; expected an absolute path below /");
            return;
        }
        while (mount.target.size() > 1 && mount.target.ends_with('/')) {
            mount.target.pop_back();
        }
        const auto same =
            std::find_if(out_.mounts.begin(), out_.mounts.end(),
                         [&](const Mount& one) { return one.target == mount.target; });
        if (same != out_.mounts.end()) {
            problems_.add(mark, "volumes: " + shown(mount.target) + " is the target of two mounts");
            return;
        }
        out_.mounts.push_back(std::move(mount));
    }

    const MountPlace& place_;
    Problems& problems_;
    Path path_{};
    bool says_writable_ = false;  // what is being read, in so many words
    HandingOver handing_over_;
    std::vector<EmptyDirectory> empty_directories_{};
    Mounts out_{};
};

}  // namespace

Mounts read_mounts(const Value& service, const MountPlace& place, Problems& problems) {
    MountReader reader{place, problems};
    reader.volumes(at(service, "volumes"));
    reader.api_socket(at(service, "use_api_socket"));
    auto tmpfs = read_texts(at(service, "tmpfs"), "tmpfs", problems);
    for (auto& text : tmpfs) {
        text = plain_path(text.substr(0, text.find(':')));
    }
    reader.add_empty_directories(std::move(tmpfs));
    return reader.take();
}

}  // namespace shoal::compose
