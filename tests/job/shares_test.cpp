// The devices and options of NFS and CIFS shares.
#include "node/job/shares.h"

#include "node/job/sealed.h"

#include <gmock/gmock.h>

namespace shoal::job {
namespace {

Mount share_of(const char* type, const char* device, const char* options = "") {
    return {.kind = MountKind::Share,
            .target = "/data",
            .fs_type = type,
            .device = device,
            .options = options};
}

TEST(Shares, HaveOneServer) {
    const std::vector<std::pair<Mount, std::string>> cases{
        {share_of("nfs", ":/x", "addr=NAS,nolock,soft"), "nas:/x"},
        {share_of("nfs4", "nas:/"), "nas:/"},
        {share_of("nfs", "[fd00::1]:/x"), "[fd00::1]:/x"},
        {share_of("nfs", "nas:/x", "addr=other"), "other:/x"},
        {share_of("cifs", "//nas/my files/a"), "//nas/my files/a"},
        {share_of("cifs", "//other/x", "addr=nas"), "//nas/x"},
        {share_of("cifs", "//nas/x", "password=a,,addr=other"), "//nas/x"},
        {share_of("cifs", "//nas/x", "password=a,,,addr=other"), "//other/x"}};
    for (const auto& [share, location] : cases) {
        EXPECT_EQ(fault_of(std::vector{share}), "") << location;
        EXPECT_EQ(share_location(share), location);
    }
}

TEST(Shares, AcceptTheOptionsOfFstabAndKeepThemFromTheKernel) {
    const char* options =
        "defaults,_netdev,nofail,noauto,user,bg,retry=2,x-systemd.automount,comment=a=b,soft";
    EXPECT_EQ(share_fault(share_of("nfs", "nas:/x", options)), "");
    EXPECT_EQ(share_fault(share_of("smb3", "//nas/x", options)), "");
    EXPECT_THAT(split_share_options(options), testing::ElementsAre("soft"));
    EXPECT_THAT(split_share_options("user=me,auto"), testing::ElementsAre("user=me"));
    EXPECT_EQ(hide_share_password("nofail,pass=a"), "nofail,pass=********");
}

TEST(Shares, RefuseOptionsThatReachFurther) {
    for (const char* options :
         {"addr=nas,addr=b", "mountaddr=b", "mounthost=b", "ip=b", "unc=//b/x", "source=b:/x",
          "sep=;", "ADDR=b", " addr=b", "addr=", "addr=a b", "cruid=0", "credentials=/x", "bind",
          "suid", "dev", "X-mount.subdir=a", "vers=3\n", "=x"}) {
        EXPECT_NE(share_fault(share_of("nfs", "nas:/x", options)), "") << options;
        EXPECT_NE(share_fault(share_of("cifs", "//nas/x", options)), "") << options;
    }
}

TEST(Shares, RefuseMalformedMounts) {
    for (const char* device : {"", "/", "//", ":/x", "//nas", "//nas/", "nas:/a/../b", "//nas/a\\b",
                               "nas:/{{.Task.Slot}}", "//me:word@nas/x"}) {
        EXPECT_NE(share_fault(share_of("nfs", device)), "") << device;
        EXPECT_NE(share_fault(share_of("cifs", device)), "") << device;
    }
    EXPECT_NE(share_fault(share_of("ext4", "nas:/x")), "");
    const Mount volume{.source = "data", .target = "/data", .options = "soft"};
    EXPECT_THAT(fault_of(std::vector{volume}), testing::HasSubstr("require the type 'share'"));
}

TEST(Shares, NeverShowAPassword) {
    EXPECT_EQ(hide_share_password("user=me,pass=a,,b,ro"), "user=me,pass=********,ro");
    EXPECT_EQ(share_password("user=me,password=a,,b,ro"), "a,,b");
    for (const char* options : {"password=a,sesame", "password:sesame", "username=me%sesame",
                                "pwd=sesame", "password=a,pass=sesame"}) {
        const auto fault = share_fault(share_of("cifs", "//nas/x", options));
        EXPECT_NE(fault, "") << options;
        EXPECT_THAT(fault, testing::Not(testing::HasSubstr("sesame")));
    }
}

TEST(Shares, AreSealedAgainstOlderNodes) {
    Spec spec{.name = "files"};
    spec.container.image = "web";
    spec.container.mounts = {share_of("nfs", "nas:/x")};
    const Spec sealed = seal(spec, 4).value();
    EXPECT_THAT(sealed.container.mounts, testing::IsEmpty());
    EXPECT_EQ(decode(encode(sealed)).value(), spec);
    EXPECT_EQ(fields_in_use(Mount{.source = "data", .target = "/data"}), 10U);
}

}  // namespace
}  // namespace shoal::job
