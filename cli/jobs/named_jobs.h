// Which jobs a person means by a name.
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/job.h"

#include <string>
#include <vector>

namespace shoal::cli {

// The job of that name; else that service of this folder's project, even if it has no job; else all
// of the project of that name; else the services that projects call so: "front" is "app/front".
// None: nobody has such a name.
[[nodiscard]] std::vector<std::string> jobs_meant(Context& context,
                                                  const std::vector<std::string>& jobs,
                                                  const std::string& name);

[[nodiscard]] std::vector<std::string> jobs_in_project(const std::vector<std::string>& jobs,
                                                       const std::string& project);

// Says that a name fits the services of several projects, and lists them. Empty if it does not.
[[nodiscard]] std::string ambiguity_of(const std::vector<std::string>& meant);

// The jobs that a command is to change, each once. Fails for a name that nobody has, and for one
// that services of several projects have.
Outcome<std::vector<std::string>> jobs_to_change(Context& context,
                                                 const std::vector<std::string>& words,
                                                 const std::string& verb);

// The whole name of the one service that a name means: "app/front" for "front". Fails with `why` a
// request failed if that is another reason or there is no such service, and with a list if there
// are several.
Outcome<std::string> whole_name(Context& context, const std::string& name, const Failure& why);

// Asks with a job's name as it was typed, and if no job has it, with its whole name.
template <class Ask>
auto ask_of_job(Context& context, const std::string& name, const Ask& ask) {
    auto out = ask(name);
    if (out) return out;
    const auto whole = whole_name(context, name, out.error());
    return whole ? ask(*whole) : decltype(out){failed(whole.error())};
}

// Like replica_word(), but also for the name of a pod, "etcd-0" or "pod/etcd-0", unless a job has
// it.
[[nodiscard]] ReplicaWord replica_or_pod(Context& context, const std::string& word);

// For commands that also take jobs: "web.1" means the job "web-1" if there is one.
[[nodiscard]] bool names_replica(Context& context, const std::string& word);

// For the name of an additional container or a `container_name`, returns the arguments with which
// `logs` and `exec` reach it, such as "-c side shop/web". Empty if no container has that name.
[[nodiscard]] std::string arguments_for_container(Context& context, const std::string& name);

// Reads the job that the name means, which may be a service without its project.
Outcome<Job> fetch_named_job(Context& context, const std::string& name, const std::string& wanted);

}  // namespace shoal::cli
