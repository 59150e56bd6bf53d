// Layers that an earlier release or `ctr` has unpacked, and that a power cut may have damaged.
#include "node/containerd/common/root_paths.h"
#include "node/containerd/images/image_store.h"
#include "node/containerd/images/layer_check.h"
#include "node/containerd/images/unpack.h"
#include "node/os/process.h"
#include "tests/containerd/containerd_fixture.h"
#include "tests/support/folder.h"

#include <filesystem>
#include <fstream>
#include <sys/xattr.h>

namespace shoal::tests {
namespace {

class UnsyncedLayers : public ContainerdTest {
protected:
    void SetUp() override {
        ContainerdTest::SetUp();
        const auto image = ask(host::ctrd::find_image(*client_, kImage));
        ASSERT_TRUE(image);
        chain_ = host::oci::chain_ids(image->config.diff_ids);
        const auto lease = ask(client_->make_lease("test", std::chrono::hours{1}));
        ASSERT_TRUE(lease);
        const auto held = client_->with_lease(*lease);
        const auto mounts = ask(held.prepare_snapshot("look", chain_.back()));
        ASSERT_TRUE(mounts);
        const auto layers = host::ctrd::layers_of(*mounts);
        top_ = layers.front();
        base_ = layers.back();
        ASSERT_TRUE(ask(client_->end_lease(*lease)));
        agent_starts();
    }

    void remove_labels() {
        for (const auto& layer : chain_) {
            ASSERT_TRUE(ask(client_->label_snapshot(layer, {{"shoal.durable", ""}})));
            ASSERT_EQ(durable(layer), "");
        }
    }

    std::string durable(const std::string& chain) {
        return ask(host::ctrd::durable_snapshot(*client_, chain)).value_or("error");
    }

    // The command needs a program and a link of the base layer, and a file of the top one.
    void expect_intact_image(std::uint32_t index) {
        runs(shell(slot(index), "cat /etc/passwd; exec sleep 1000"));
        says(slot(index), "fish:x:1234");
    }

    std::vector<std::string> chain_;
    std::filesystem::path base_;
    std::filesystem::path top_;
};

TEST_F(UnsyncedLayers, AreKeptIfTheyAreIntact) {
    remove_labels();
    expect_intact_image(1);
    for (const auto& layer : chain_) {
        EXPECT_EQ(durable(layer), layer);
    }
}

TEST_F(UnsyncedLayers, AreUnpackedAgainWithAllAboveIfAFileIsEmpty) {
    remove_labels();
    std::filesystem::resize_file(base_ / "bin/busybox", 0);
    expect_intact_image(1);
    // The replacement outlives the collection of the damaged layers.
    const auto replacement = durable(chain_.back());
    EXPECT_EQ(ask(client_->snapshot(chain_.front())).error_or(Error{}).code, Errc::NotFound);
    expect_intact_image(2);
    EXPECT_EQ(durable(chain_.back()), replacement);
}

TEST_F(UnsyncedLayers, AreUnpackedAgainIfALinkIsMissing) {
    remove_labels();
    std::filesystem::remove(base_ / "bin/cat");
    expect_intact_image(1);
}

// Each kind of entry is damaged in turn, in a layer that tar has packed.
TEST(LayerCheck, FindsTheLossOfEveryKindOfEntry) {
    const Folder folder;
    const std::string root = folder.path();
    const auto run = [&](const std::string& script) {
        auto shell = os::Process::start({.arguments = {"sh", "-c", "cd $0 && " + script, root}});
        ASSERT_TRUE(shell && !shell->wait().failed()) << script;
    };
    run("mkdir -p a/empty a/new && cd a && echo text >file && ln file hard && ln -s file soft && "
        "mkfifo pipe && touch .wh.old new/.wh..wh..opq && tar czf ../blob . && "
        "rm .wh.old new/.wh..wh..opq && mknod old c 0 0");
    const auto is_intact = [&](const std::string& damage, bool is_opaque = true) {
        run("rm -rf b && cp -a a b && cd b && " + damage);
        const auto layer = root + "/b";
        if (is_opaque) ::setxattr((layer + "/new").c_str(), "trusted.overlay.opaque", "y", 1, 0);
        return host::ctrd::check_layer(root + "/blob", layer).has_value();
    };
    EXPECT_TRUE(is_intact("true"));
    EXPECT_FALSE(is_intact("true", false));
    for (const auto* damage :
         {"rmdir empty", "rm pipe", "rm old", "rm hard && cp file hard", "ln -sf hard soft",
          "echo more >>file", "chmod 400 file", "chown 7 file"}) {
        EXPECT_FALSE(is_intact(damage)) << damage;
    }
}

TEST_F(UnsyncedLayers, AreReplacedBesideARunningContainerIfAFileHasZeros) {
    expect_intact_image(1);
    const auto pid = pid_of(slot(1));
    remove_labels();
    const auto size = std::filesystem::file_size(top_ / "etc/passwd");
    std::ofstream{top_ / "etc/passwd"} << std::string(size, '\0');
    expect_intact_image(2);
    EXPECT_EQ(durable(chain_.front()), chain_.front());
    EXPECT_EQ(pid_of(slot(1)), pid);
}

}  // namespace
}  // namespace shoal::tests
