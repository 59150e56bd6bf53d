// Volumes, configs and secrets of a service: each form, and what is said of what fits none.
#include "node/compose/render.h"
#include "tests/compose/files.h"

#include <gmock/gmock.h>

#include <algorithm>

namespace shoal::compose {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

// A project of one service with these keys, and of what else the file declares.
std::string with(const std::string& keys, const std::string& more = "volumes: {data: }\n") {
    return "services:\n  web:\n    image: web\n" + keys + more;
}

Service only(const std::string& text, Files files = {}) {
    auto project = loaded(text, std::move(files));
    return project.services.empty() ? Service{} : project.services.front();
}

// "volume shop_data /data ro": what a list of volumes comes to.
std::vector<std::string> mounts(const std::string& list, Files files = {}) {
    const std::map<job::MountKind, std::string> words{{job::MountKind::Volume, "volume"},
                                                      {job::MountKind::Bind, "bind"},
                                                      {job::MountKind::Tmpfs, "tmpfs"}};
    std::vector<std::string> out;
    for (const auto& mount :
         only(with("    volumes: [" + list + "]\n"), std::move(files)).job.container.mounts) {
        out.push_back(words.at(mount.kind) + " " + mount.source + " " + mount.target +
                      (mount.read_only ? " ro" : "") + (mount.copy ? "" : " nocopy"));
    }
    return out;
}

std::vector<std::string> refusals(const std::string& text, Files files = {}) {
    std::vector<std::string> out;
    for (const auto& finding : loaded(text, std::move(files)).findings) {
        if (is_refused(finding)) {
            out.push_back(to_string(finding.path) + ": " + std::string{finding.why});
        }
    }
    return out;
}

TEST(Volumes, HaveShortAndLongForms) {
    EXPECT_THAT(mounts("'data:/data'"), ElementsAre("volume shop_data /data"));
    EXPECT_THAT(mounts("'data:/data:ro,nocopy'"), ElementsAre("volume shop_data /data ro nocopy"));
    EXPECT_THAT(mounts("'data:/data/:rw,z'"), ElementsAre("volume shop_data /data"));
    EXPECT_THAT(mounts("/var/cache"), ElementsAre("volume shop_web-var-cache /var/cache"));
    EXPECT_THAT(mounts("'/srv/media:/media:ro'"), ElementsAre("bind /srv/media /media ro"));
    EXPECT_THAT(mounts("{type: volume, source: data, target: /d, read_only: true, "
                       "volume: {nocopy: true}}"),
                ElementsAre("volume shop_data /d ro nocopy"));
    EXPECT_THAT(mounts("{type: volume, target: /d}"), ElementsAre("volume shop_web-d /d"));
    EXPECT_THAT(mounts("{type: bind, source: /srv, target: /d}"), ElementsAre("bind /srv /d"));
    EXPECT_THAT(mounts("{type: tmpfs, target: /d, tmpfs: {size: 1048576, mode: 0700}}"),
                ElementsAre("tmpfs  /d"));
}

TEST(Volumes, HaveTheNamesTheFileGivesThem) {
    const auto name = [](const std::string& declared) {
        return only(with("    volumes: ['data:/data']\n", "volumes: {data: " + declared + "}\n"))
            .job.container.mounts.at(0);
    };
    EXPECT_EQ(name("{name: books}").source, "books");
    EXPECT_EQ(name("{external: true}").source, "data");
    EXPECT_TRUE(name("{external: true}").external);
    EXPECT_EQ(name("{external: true, name: books}").source, "books");
    EXPECT_EQ(name("{external: {name: books}}").source, "books");
    EXPECT_FALSE(name("{external: false}").external);
}

TEST(Volumes, ThatSomebodyWritesDoNotTravel) {
    const auto project = loaded(
        "services:\n  app: {image: a, volumes: ['./config:/config']}\n"
        "  backup: {image: b, volumes: ['./config/app.ini:/app.ini:ro', "
        "'./own.ini:/own.ini:ro']}\n",
        {{"./config/app.ini", "x"}, {"./own.ini", "y"}});
    const auto& backup = project.services.at(1).job.container;
    ASSERT_THAT(backup.mounts, SizeIs(1));
    EXPECT_EQ(backup.mounts[0].target, "/app.ini");
    ASSERT_THAT(backup.files, SizeIs(1));
    EXPECT_EQ(backup.files[0].target, "/own.ini");
}

TEST(Volumes, OfOneServiceStayWhatTheyAreWhateverProfileIsWanted) {
    auto source = source_of(
        "services:\n  a: {image: a, volumes: ['data:/a']}\n"
        "  b: {image: b, profiles: [tools], volumes: ['data:/a']}\nvolumes: {data: }\n",
        {});
    const bool without = loaded(source).services.at(0).job.container.mounts.at(0).shared;
    source.profiles = {"tools"};
    EXPECT_EQ(loaded(source).services.at(0).job.container.mounts.at(0).shared, without);
}

TEST(Volumes, ThatAreMissingFilesAreRefused) {
    EXPECT_THAT(refusals(with("    volumes: ['./nginx.conf:/etc/nginx/nginx.conf']\n")),
                ElementsAre(HasSubstr("volumes[0]: no such file or directory")));
    EXPECT_THAT(
        refusals(with("    volumes: ['./conf.d:/etc/nginx/conf.d', '/:/host:ro,rslave']\n")),
        IsEmpty());
}

TEST(Volumes, MayBeFoldersOfTheHost) {
    const auto mount = [](const std::string& options) {
        return only(with("    volumes: ['data:/data']\n",
                         "volumes: {data: {driver: local, driver_opts: {" + options + "}}}\n"))
            .job.container.mounts.at(0);
    };
    EXPECT_EQ(mount("type: none, o: bind, device: /srv/data").source, "/srv/data");
    EXPECT_EQ(mount("type: none, o: bind, device: /srv/data").kind, job::MountKind::Bind);
    EXPECT_EQ(mount("type: none, o: 'rw,bind', device: ./pg").source, "pg");
    EXPECT_EQ(mount("type: nfs, o: 'addr=a', device: ':/x'").kind, job::MountKind::Share);
    EXPECT_THAT(refusals(with("    volumes: ['data:/data']\n",
                              "volumes: {data: {driver_opts: {type: ceph, o: 'addr=a'}}}\n")),
                ElementsAre(HasSubstr(
                    "volumes.data.driver_opts: a volume is a local directory on a node")));
}

TEST(Volumes, AreOneForAllWhereSeveralServicesNameThem) {
    const auto project = loaded(
        "services:\n  a: {image: a, volumes: ['data:/a', 'own:/b']}\n"
        "  b: {image: b, volumes: ['data:/a']}\nvolumes: {data: , own: }\n");
    EXPECT_TRUE(project.services.at(0).job.container.mounts.at(0).shared);
    EXPECT_FALSE(project.services.at(0).job.container.mounts.at(1).shared);
    EXPECT_TRUE(project.services.at(1).job.container.mounts.at(0).shared);
}

TEST(Volumes, OfAGlobalServiceAreItsOwn) {
    const std::string keys = "    deploy: {mode: global}\n    volumes: ['data:/data']\n";
    const auto project = loaded(with(keys, "volumes: {data: }\n"));
    EXPECT_FALSE(project.services.at(0).job.container.mounts.at(0).shared);
    EXPECT_THAT(project.remarks.at(0).what,
                HasSubstr("each node has a volume 'shop_data' of its own"));
    EXPECT_THAT(complaints(with(keys, "volumes: {data: {external: true}}\n")),
                HasSubstr("the service is global, so each node has a volume"));
}

TEST(Volumes, AreOnePerReplicaOtherwiseAndThatIsRemarked) {
    const auto project = loaded(with("    volumes: ['data:/data']\n    scale: 3\n"));
    ASSERT_THAT(project.remarks, SizeIs(1));
    EXPECT_THAT(project.remarks[0].what,
                HasSubstr("each of its 3 replicas has a volume 'shop_data' of its own"));
}

TEST(Volumes, SayWhatIsWrongWithOne) {
    EXPECT_THAT(
        complaints(with("    volumes: ['none:/data']\n")),
        HasSubstr("f:4:15: 'none' is not defined; declare it under the top-level 'volumes'"));
    EXPECT_THAT(complaints(with("    volumes: [':/data']\n")),
                HasSubstr("the source is missing before ':/data'"));
    EXPECT_THAT(complaints(with("    volumes: ['data:data']\n")),
                HasSubstr("'data' is not a valid mount target"));
    EXPECT_THAT(complaints(with("    volumes: ['data:/data:ro:z']\n")),
                HasSubstr("SOURCE:TARGET[:OPTIONS] with ro, rw or nocopy"));
    EXPECT_THAT(complaints(with("    volumes: ['data:/data', '/data']\n")),
                HasSubstr("'/data' is the target of two mounts"));
    EXPECT_THAT(complaints(with("    volumes: data\n")), HasSubstr("a list of SOURCE:TARGET[:ro]"));
}

// What lies beside the file, for a project in /srv/ann/shop.
Source beside(const std::string& list, Files files) {
    auto source = source_of(with("    volumes: [" + list + "]\n"), files);
    source.directory = "/srv/ann/shop";
    source.environment["HOME"] = "/srv/ann";
    source.read = [files](const std::string& path) -> Result<std::string> {
        if (const auto found = files.find(path); found != files.end()) return found->second;
        const bool is_folder = std::any_of(files.begin(), files.end(), [&](const auto& file) {
            return file.first.starts_with(path + "/");
        });
        return fail(is_folder ? Errc::Io : Errc::NotFound, "no file");
    };
    source.list = [files](const std::string& path) -> Result<std::vector<std::string>> {
        std::vector<std::string> out;
        for (const auto& [name, content] : files) {
            if (name.starts_with(path + "/")) out.push_back(name.substr(path.size() + 1));
        }
        return out;
    };
    return source;
}

std::vector<std::string> found_in(const Source& source) {
    std::vector<std::string> out;
    const auto project = loaded(source);
    const auto& container = project.services.at(0).job.container;
    for (const auto& mount : container.mounts) {
        out.push_back((mount.kind == job::MountKind::Tmpfs ? "memory" : mount.source) + " at " +
                      mount.target + (mount.read_only ? " ro" : ""));
    }
    for (const auto& file : container.files) {
        const auto view = file.content.view();
        out.push_back(std::string{view.begin(), view.end()} + " in " + file.target);
    }
    return out;
}

TEST(FilesBesideTheFile, TravelIfTheyAreRead) {
    EXPECT_THAT(found_in(beside("'./a.conf:/etc/a.conf:ro'", {{"./a.conf", "a = b"}})),
                ElementsAre("a = b in /etc/a.conf"));
    const auto unsaid = beside("'./a.conf:/etc/a.conf'", {{"./a.conf", "a = b"}});
    EXPECT_THAT(found_in(unsaid), ElementsAre("a = b in /etc/a.conf"));
    EXPECT_THAT(loaded(unsaid).remarks.at(0).what,
                HasSubstr("next 'shoal up'; with ':rw' the container may write to it"));
    auto script = beside("'./run.sh:/run.sh:ro'", {{"./run.sh", "#!/bin/sh"}});
    EXPECT_EQ(loaded(script).services.at(0).job.container.files.at(0).mode, 0444U);
    script.status = [](const std::string&) { return FileStatus{.mode = 04755}; };
    EXPECT_EQ(loaded(script).services.at(0).job.container.files.at(0).mode, 0755U)
        << "a program stays one";
}

TEST(FilesBesideTheFile, StayWhereTheyAreIfTheyAreWrittenTo) {
    const std::vector<std::string> there{"/srv/ann/shop/a.db at /a.db"};
    EXPECT_EQ(found_in(beside("'./a.db:/a.db:rw'", {{"./a.db", "rows"}})), there);
    EXPECT_EQ(found_in(beside("'./a.db:/a.db'", {{"./a.db", ""}})), there) << "nobody reads that";
    EXPECT_EQ(found_in(beside("{type: bind, source: ./a.db, target: /a.db, read_only: false}",
                              {{"./a.db", "rows"}})),
              there);
    EXPECT_EQ(found_in(beside("'./a.db:/a.db'", {{"./a.db", std::string(65 << 10U, 'x')}})), there)
        << "too large to travel";
}

TEST(FoldersBesideTheFile, StayWhereTheyAre) {
    EXPECT_THAT(found_in(beside("'./data:/data', '../media/:/media', '~/photos:/photos', '.:/all'",
                                {{"./data/a", "1"}})),
                ElementsAre("/srv/ann/shop/data at /data", "/srv/ann/media at /media",
                            "/srv/ann/photos at /photos", "/srv/ann/shop at /all"));
}

TEST(FoldersBesideTheFile, TravelIfTheyAreReadAndSmall) {
    EXPECT_THAT(found_in(beside("'./conf:/etc/app:ro'",
                                {{"./conf/a", "1"}, {"./conf/more/b", "2"}, {"./other", "3"}})),
                ElementsAre("memory at /etc/app ro", "1 in /etc/app/a", "2 in /etc/app/more/b"));
    EXPECT_THAT(
        found_in(beside("'./conf:/etc/app:ro'", {{"./conf/a", std::string(65 << 10U, 'x')}})),
        ElementsAre("/srv/ann/shop/conf at /etc/app ro"));
}

TEST(FoldersBesideTheFile, AreRefusedIfTheyAreOnlyReadAndMissing) {
    const auto findings = loaded(beside("'./none:/etc:ro'", {})).findings;
    EXPECT_THAT(findings.at(0).why, HasSubstr("create it first: mkdir -p /srv/ann/shop/none"));
    EXPECT_THAT(loaded(beside("'~/none:/etc:ro'", {})).findings.at(0).why,
                HasSubstr("mkdir -p /srv/ann/none"));
    EXPECT_THAT(loaded(beside("\"./ann's files:/etc:ro\"", {})).findings.at(0).why,
                HasSubstr(R"(mkdir -p '/srv/ann/shop/ann'\''s files')"));
    const std::string long_name(100, 'x');
    EXPECT_THAT(loaded(beside("'./" + long_name + ":/etc:ro'", {})).findings.at(0).why,
                HasSubstr(long_name));
}

TEST(FoldersBesideTheFile, KeepOwnersAndModesAndAreReportedAsCopies) {
    auto source = beside("'./tls:/tls:ro'", {{"./tls/server.key", "key"}});
    source.status = [](const std::string&) { return FileStatus{999, 998, 0600}; };
    const auto project = loaded(source);
    const auto& file = project.services.at(0).job.container.files.at(0);
    EXPECT_EQ(std::tuple(file.uid, file.gid, file.mode), std::tuple(999U, 998U, 0600U));
    EXPECT_THAT(lines_of(project.remarks), HasSubstr("'./tls' is a read-only copy"));
}

TEST(FilesBesideTheFile, StayWhereTheyAreIfOnlyTheNodeCanReadThem) {
    auto source = beside("'./server.key:/server.key:ro'", {});
    source.status = [](const std::string&) { return FileStatus{999, 999, 0600}; };
    EXPECT_THAT(found_in(source), ElementsAre("/srv/ann/shop/server.key at /server.key ro"));
}

TEST(Volumes, MayBringTheirContentAsCoolifyHasIt) {
    EXPECT_THAT(
        found_in(beside("{type: bind, source: ./a.conf, target: /a.conf, content: 'a = b'}, "
                        "{type: bind, source: ./data, target: /data, is_directory: true}",
                        {})),
        ElementsAre("/srv/ann/shop/data at /data", "a = b in /a.conf"));
}

TEST(Volumes, DoNotGiveAwayTheEngine) {
    EXPECT_THAT(refusals(with("    volumes: ['/run/containerd/containerd.sock:/s:ro']\n")),
                ElementsAre(HasSubstr("root access to its node")));
}

TEST(HandedFiles, ComeFromFilesVariablesAndTheFileItself) {
    auto source = source_of(
        with("    configs: [a, {source: b, target: /etc/b, uid: '7', gid: '8', mode: 0400}]\n"
             "    secrets: [c, {source: c, target: d}]\n",
             "configs: {a: {content: 'one $$'}, b: {file: ./b}}\nsecrets: {c: {environment: C}}\n"),
        {{"./b", "two"}});
    source.environment["C"] = "three";
    const auto files = loaded(source).services.at(0).job.container.files;
    ASSERT_THAT(files, SizeIs(4));
    EXPECT_EQ(files[0].target, "/a");
    EXPECT_EQ(files[0].content, to_blob("one $"));
    EXPECT_EQ(files[0].mode, 0444U);
    EXPECT_FALSE(files[0].secret);
    EXPECT_EQ(files[1].target, "/etc/b");
    EXPECT_EQ(files[1].content, to_blob("two"));
    EXPECT_EQ(files[1].uid, 7U);
    EXPECT_EQ(files[1].gid, 8U);
    EXPECT_EQ(files[1].mode, 0400U);
    EXPECT_EQ(files[2].target, "/run/secrets/c");
    EXPECT_EQ(files[2].content, to_blob("three"));
    EXPECT_TRUE(files[2].secret);
    EXPECT_EQ(files[3].target, "/run/secrets/d");
}

TEST(HandedFiles, HaveDecimalModesWithoutALeadingZero) {
    const auto mode = [](const std::string& text) {
        const auto project = loaded(
            with("    secrets: [{source: s, mode: " + text + "}]\n", "secrets: {s: {file: s}}\n"),
            {{"s", "x"}});
        return std::pair{project.services.at(0).job.container.files.at(0).mode,
                         lines_of(project.remarks)};
    };
    for (const auto* text : {"288", "0440", "0o440", "'440'"}) {
        EXPECT_THAT(mode(text), ::testing::Pair(0440U, "")) << text;
    }
    EXPECT_THAT(mode("256"), ::testing::Pair(0400U, HasSubstr("mode 256 is decimal")));
    EXPECT_THAT(mode("644"), ::testing::Pair(0644U, HasSubstr("mode 644 is read as octal")));
    for (const std::string text : {"1023", "1777"}) {
        const auto keys = "    volumes: [{type: tmpfs, target: /t, tmpfs: {mode: " + text + "}}]\n";
        EXPECT_EQ(only(with(keys)).job.container.mounts.at(0).mode, 01777U) << text;
    }
}

TEST(HandedFiles, MissingForTwoServicesAreSaidOnce) {
    EXPECT_EQ(complaints("services:\n  a: {image: a, configs: [c]}\n  b: {image: b, configs: [c]}\n"
                         "configs: {c: {file: ./c}}\n"),
              "f:4:21: configs.c: not there\n");
}

TEST(HandedFiles, SayWhatIsWrongWithOne) {
    const auto complaint = [](const std::string& declared, Files files = {}) {
        return complaints(with("    configs: [a]\n", "configs: {a: " + declared + "}\n"),
                          std::move(files));
    };
    EXPECT_THAT(complaint("{file: ./a}"), HasSubstr("configs.a: not there"));
    EXPECT_THAT(complaint("{environment: A}"), HasSubstr("configs.a: variable 'A' is not set"));
    EXPECT_THAT(complaint("{}"), HasSubstr("expected 'file', 'environment' or 'content'"));
    EXPECT_THAT(
        complaint("{file: ./a}", {{"./a", std::string((1U << 20U) + 1, 'x')}}),
        HasSubstr(
            "'a' is 1048577 bytes; the limit is 1 MiB (1048576 bytes), so mount a larger file"));
    EXPECT_THAT(
        complaints(with("    configs: [{source: a, mode: 999}]\n", "configs: {a: {content: x}}\n")),
        HasSubstr("octal digits, such as 0444"));
    EXPECT_THAT(complaints(with("    secrets: [a]\n", "")),
                HasSubstr("'a' is not defined; declare it under the top-level 'secrets'"));
}

TEST(HandedFiles, MayHaveOneMebibyteEachAndEightTogether) {
    const auto complaint = [](int count) {
        std::string configs = "    configs:\n";
        for (int i = 0; i < count; ++i) {
            configs += "      - {source: a, target: /" + std::to_string(i);
            configs += "}\n";
        }
        return complaints(with(configs, "configs: {a: {file: ./a}}\n"),
                          {{"./a", std::string(1U << 20U, 'x')}});
    };
    EXPECT_EQ(complaint(8), "none");
    EXPECT_THAT(complaint(9), HasSubstr("9437184 bytes in total, over the limit of 8 MiB"));
}

TEST(HandedFiles, AreNamedByADigestInTheJob) {
    const auto project = loaded(with("    configs: [a]\n", "configs: {a: {content: hello}}\n"));
    const auto job = job_of(project, project.services.at(0), "");
    EXPECT_EQ(job["files"][0]["content_base64"], "aGVsbG8=");
    EXPECT_EQ(job["files"][0]["size"], 5);
    EXPECT_EQ(job["files"][0]["mode"], "0444");
    EXPECT_EQ(job["files"][0]["digest"].get<std::string>().size(), 32U);
}

TEST(VolumeLoss, IsSaidUnderShoalsOwnKey) {
    using job::OnVolumeLoss;
    EXPECT_EQ(only(with("")).job.on_volume_loss, OnVolumeLoss::Wait);
    EXPECT_EQ(only(with("    x-shoal: {on_volume_node_loss: recreate}\n")).job.on_volume_loss,
              OnVolumeLoss::Recreate);
    EXPECT_THAT(complaints(with("    x-shoal: {on_volume_node_loss: forget}\n")),
                HasSubstr("one of wait, recreate"));
}

constexpr const char* kExternalFiles =
    "services:\n"
    "  web: {image: web, configs: [site], secrets: [{source: key, uid: '7', mode: 0400}, old]}\n"
    "configs: {site: {external: true}}\n"
    "secrets: {key: {external: true, name: prod.key}, old: {external: {name: older}}}\n";

TEST(ExternalFiles, NameStoredSecrets) {
    const auto project = loaded(kExternalFiles);
    const std::vector<job::SecretMount> expected{{"site", "/site"},
                                                 {"prod.key", "/run/secrets/key", 7, 0, 0400},
                                                 {"older", "/run/secrets/old"}};
    EXPECT_TRUE(project.services.at(0).job.container.secrets == expected);
    EXPECT_THAT(project.services.at(0).job.container.files, IsEmpty());
    EXPECT_THAT(project.findings, IsEmpty());
}

TEST(ExternalFiles, AreStillLeftOutOnRequest) {
    auto source = source_of(kExternalFiles);
    source.ignored.push_back(parse_path("secrets.*.external").value());
    const auto project = loaded(source);
    EXPECT_THAT(project.services.at(0).job.container.secrets, SizeIs(1));
    EXPECT_THAT(project.findings, SizeIs(3)) << "both keys 'external', and 'name'";
}

TEST(ExternalFiles, HaveNoContentAndNoReservedName) {
    const auto errors = [](const std::string& keys) {
        return complaints(with("    secrets: [key]\n", "secrets: {key: {" + keys + "}}\n"));
    };
    EXPECT_THAT(errors("external: true, file: ./key"), HasSubstr("mutually exclusive"));
    EXPECT_THAT(errors("external: true, name: shoal/acme"), HasSubstr("is reserved"));
}

}  // namespace
}  // namespace shoal::compose
