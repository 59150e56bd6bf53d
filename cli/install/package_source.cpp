#include "cli/install/package_source.h"

#include "cli/install/scripts.h"
#include "cli/text/files.h"
#include "cli/text/text.h"

#include <cstring>

namespace shoal::cli {
namespace {

constexpr std::size_t kPackageMax = 512U << 20U;
constexpr const char* kChecksumFile = "SHA256SUMS";

Result<std::string> download_release_file(const std::string& url, std::size_t limit) {
    const os::MemoryFile errors;
    auto curl = os::Process::start(
        {.arguments = {"curl", "-fsSL", "--proto", "=https", "--speed-time", "60", url},
         .output = os::kPipe,
         .errors = errors.get()});
    if (!curl) return fail(Errc::Io, std::string{"curl: "} + std::strerror(curl.error()));
    auto stream = curl->read_pipe();
    auto content = read_all(stream, limit);
    stream.close();
    if (content && curl->wait().failed())
        return fail(Errc::Io, url + ": " + trimmed(errors.content()));
    return content;
}

}  // namespace

Outcome<PackageSource> PackageSource::open(const std::string& location) {
    if (location.find("://") != std::string::npos && !location.starts_with("https://")) {
        return failed({Exit::Usage, {}, "--from: the URL of a release must start with https://"});
    }
    PackageSource source{location.ends_with('/') ? location : location + "/"};
    if (const auto loaded = source.load(kChecksumFile); !loaded) return failed(loaded.error());
    return source;
}

Outcome<void> PackageSource::load(const std::string& name) {
    if (files_.contains(name)) return {};
    const auto limit = name == kChecksumFile ? kInputMax : kPackageMax;
    auto content = location_.starts_with("https://")
                       ? download_release_file(location_ + name, limit)
                       : read_file(location_ + name, limit);
    if (!content) {
        return failed({Exit::Failed, "read the release", content.error().detail,
                       "--from with the directory or the URL of a complete release"});
    }
    files_[name] = std::move(*content);
    return {};
}

Outcome<UploadedPackage> PackageSource::upload(HostShell& shell) {
    const auto& checksums = files_[kChecksumFile];
    const auto name = shell.run({"step_choose", checksums, kInstallScript});
    if (!name) return failed(name.error());
    // The other machine must not be able to ask for any other file of this one.
    if (name->find('/') != std::string::npos ||
        (checksums + "\n").find("  " + *name + "\n") == std::string::npos) {
        return failed({Exit::Failed, {}, "it asked for a file outside the release: " + *name});
    }
    if (const auto loaded = load(*name); !loaded) return failed(loaded.error());
    const auto& content = files_[*name];
    const auto output = shell.run({"step_upload", *name, std::to_string(content.size())}, content);
    if (!output) return failed(output.error());
    const auto words = split(split(*output, '\n').back(), ' ');
    return UploadedPackage{std::string{words.front()}, words.back() == "running"};
}

void add_package_source_option(Command& command, std::string& location) {
    location = "/var/cache/shoal";
    command.add_option("--from", location, "directory or https:// URL of the release")
        .type_name("RELEASE")
        .shown_default(location);
}

}  // namespace shoal::cli
