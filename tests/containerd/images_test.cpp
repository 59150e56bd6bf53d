// Images in containerd, while others handle them too.
#include "node/containerd/images/image_documents.h"
#include "node/containerd/images/image_store.h"
#include "tests/containerd/containerd_fixture.h"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <map>

namespace shoal::tests {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class ImagesTest : public ContainerdTest {
protected:
    host::ctrd::Image image() {
        auto found = ask(host::ctrd::find_image(*client_, kImage));
        EXPECT_TRUE(found);
        return found.value_or(host::ctrd::Image{});
    }

    // As if it had never been unpacked.
    void forget_layers(const host::ctrd::Image& of) {
        auto chain = host::oci::chain_ids(of.config.diff_ids);
        std::reverse(chain.begin(), chain.end());
        for (const auto& layer : chain) {
            // Only the top one is held by the image: once it is gone, the collector may be faster.
            const auto removed = ask(client_->remove_snapshot(layer));
            ASSERT_TRUE(removed ||
                        (layer != chain.front() && removed.error().code == Errc::NotFound))
                << removed.error().detail;
            ASSERT_EQ(ask(client_->snapshot(layer)).error_or(Error{}).code, Errc::NotFound);
        }
    }

    std::string lease() {
        return ask(client_->make_lease("test", std::chrono::hours{1})).value_or("none");
    }

    // Containerd collects whenever a lease ends.
    void end(const std::string& lease) { ASSERT_TRUE(ask(client_->end_lease(lease))); }

    // As `ctr images rm` does, and its collector after it.
    void lose_all_images() {
        const auto names = ask(client_->image_names());
        ASSERT_TRUE(names);
        for (const auto& one : *names) {
            ASSERT_TRUE(ask(client_->remove_image(one.name)));
        }
        end(lease());
    }
};

// Another node that holds the image, as far as `missing` lets it.
class FetchedImages : public ImagesTest {
protected:
    void SetUp() override {
        ImagesTest::SetUp();
        const auto target = ask(client_->image(kImage));
        ASSERT_TRUE(target);
        pinned_ = std::string{kImage} + "@" + target->digest;
        const auto documents = ask(host::ctrd::read_documents(*client_, target->digest));
        ASSERT_TRUE(documents);
        config_ = documents->manifest.config.digest;
        layer_ = documents->manifest.layers.front().digest;
        keep(target->digest);
        keep(documents->visited.back().digest);
        keep(config_);
        for (const auto& layer : documents->manifest.layers) {
            keep(layer.digest);
        }
    }

    void keep(const std::string& digest) {
        const auto bytes = ask(client_->read_piece(digest, 0, 16U << 20U));
        ASSERT_TRUE(bytes) << bytes.error().detail;
        blobs_[digest] = *bytes;
    }

    host::ctrd::Settings with_holder() {
        auto out = settings();
        out.spool = daemon_.folder() + "/spool";
        out.fetch_blob = [this](const std::string&, const host::oci::Descriptor& blob,
                                const std::string& file, const std::function<bool()>&,
                                const std::function<void(Result<void>)>& done) {
            asked_.push_back(blob.digest);
            if (blob.digest == missing_) return done(fail(Errc::NotFound, "nobody holds it"));
            std::ofstream{file, std::ios::binary} << blobs_.at(blob.digest);
            downloads_[blob.digest] = file + ".link";
            std::filesystem::remove(file + ".link");
            std::filesystem::create_hard_link(file, file + ".link");
            done({});
        };
        return out;
    }

    placement::StartContainer sleeper() const {
        auto out = request(slot(1), {});
        out.container.image = pinned_;
        return out;
    }

    std::string stored(const std::string& digest) const {
        return daemon_.folder() + "/root/io.containerd.content.v1.content/blobs/sha256/" +
               digest.substr(digest.find(':') + 1);
    }

    // Whether containerd's file of the layer is the downloaded file itself, and not a copy.
    bool was_moved() const {
        return std::filesystem::equivalent(stored(layer_), downloads_.at(layer_));
    }

    std::string pinned_;
    std::string layer_;
    std::map<std::string, std::string> downloads_;  // digest -> a hard link to its file
    std::string config_;
    std::map<std::string, std::string> blobs_;
    std::vector<std::string> asked_;
    std::string missing_;
};

TEST_F(FetchedImages, ComeAgainIfAPowerCutHasLostTheFileOfABlob) {
    forget_layers(image());
    ASSERT_TRUE(std::filesystem::remove(stored(layer_)));
    agent_starts(with_holder());
    runtime_->start(sleeper());
    EXPECT_EQ(next_report().state, ContainerState::Pulling);
    EXPECT_EQ(next_report().state, ContainerState::Running);
    EXPECT_THAT(asked_, ElementsAre(layer_));
}

TEST_F(FetchedImages, CanBeLoadedAgainIfAPowerCutHasLostTheFilesOfAllBlobs) {
    forget_layers(image());
    for (const auto& [digest, bytes] : blobs_) {
        ASSERT_TRUE(std::filesystem::remove(stored(digest)));
    }
    import(SHOAL_TEST_IMAGE);
    agent_starts();
    runs(sleeper());
}

TEST_F(FetchedImages, RemovedBehindTheAgentsBackComeAgain) {
    agent_starts(with_holder());
    runs(sleeper());
    EXPECT_THAT(asked_, IsEmpty());
    runtime_->stop({.id = slot(1), .grace_ms = 0});
    EXPECT_EQ(next_report().state, ContainerState::Exited);
    lose_all_images();
    runtime_->start(sleeper());
    EXPECT_EQ(next_report().state, ContainerState::Pulling);
    EXPECT_EQ(next_report().state, ContainerState::Running);
}

TEST_F(FetchedImages, AreMovedIntoTheContentStore) {
    lose_all_images();
    agent_starts(with_holder());
    runtime_->start(sleeper());
    EXPECT_EQ(next_report().state, ContainerState::Pulling);
    EXPECT_EQ(next_report().state, ContainerState::Running);
    end(lease());
    EXPECT_TRUE(was_moved());
    EXPECT_EQ(ask(client_->read_piece(layer_, 0, 16U << 20U)), blobs_.at(layer_));
}

TEST_F(FetchedImages, AreCopiedFromAnotherFileSystem) {
    lose_all_images();
    auto elsewhere = with_holder();
    elsewhere.spool = "/dev/shm/" + name_space();
    agent_starts(elsewhere);
    runtime_->start(sleeper());
    EXPECT_EQ(next_report().state, ContainerState::Pulling);
    EXPECT_EQ(next_report().state, ContainerState::Running);
    EXPECT_FALSE(was_moved());
    std::filesystem::remove_all(elsewhere.spool);
}

TEST_F(ImagesTest, ABlobWithoutAFileIsNotCommitted) {
    const host::oci::Descriptor blob{.digest = host::oci::sha256("missing"), .size = 7};
    EXPECT_FALSE(ask(client_->with_lease(lease()).commit_blob(blob)));
    EXPECT_FALSE(ask(client_->blob_size(blob.digest)));
}

TEST_F(FetchedImages, KeepWhatHasComeWhenTheRestDoesNot) {
    lose_all_images();
    missing_ = config_;
    agent_starts(with_holder());
    runtime_->start(sleeper());
    EXPECT_EQ(next_report().state, ContainerState::Pulling);
    const auto failed = next_report();
    EXPECT_EQ(failed.state, ContainerState::StartFailed);
    EXPECT_THAT(failed.detail, HasSubstr("nobody holds it"));
    missing_.clear();
    asked_.clear();
    runtime_->start(sleeper());
    EXPECT_EQ(next_report().state, ContainerState::Pulling);
    EXPECT_EQ(next_report().state, ContainerState::Running);
    EXPECT_THAT(asked_, ElementsAre(config_));
    runtime_->stop({.id = slot(1), .grace_ms = 0});
    EXPECT_EQ(next_report().state, ContainerState::Exited);
    lose_all_images();
    EXPECT_FALSE(ask(client_->blob_size(config_))) << "nothing holds what the first attempt got";
}

TEST_F(ImagesTest, BlobsThatAreHereStayForWhoeverHoldsThem) {
    const std::string text = "a layer that no image names";
    const host::oci::Descriptor blob{.digest = host::oci::sha256(text),
                                     .size = static_cast<std::int64_t>(text.size())};
    Client::Source source = [&](char* into, std::size_t size) -> Result<std::size_t> {
        std::memcpy(into, text.data(), size);
        return size;
    };
    const auto first = lease();
    const auto second = lease();
    ASSERT_TRUE(ask(client_->with_lease(first).write_blob(blob, std::move(source), {})));
    EXPECT_EQ(ask(client_->with_lease(second).hold_blob(blob.digest)), true);
    end(first);
    EXPECT_TRUE(ask(client_->blob_size(blob.digest)));
    end(second);
    EXPECT_FALSE(ask(client_->blob_size(blob.digest)));
}

// As by an agent that was killed, of a blob that another namespace of containerd has whole.
TEST_F(ImagesTest, WhatWasLeftHalfWrittenIsNotInTheWayForLong) {
    const std::string text(5U << 20U, 'x');
    const host::oci::Descriptor blob{.digest = host::oci::sha256(text),
                                     .size = static_cast<std::int64_t>(text.size())};
    const auto up_to = [&](std::size_t end) {
        return Client::Source{[&text, end, at = std::size_t{0}](
                                  char* into, std::size_t size) mutable -> Result<std::size_t> {
            if (at + size > end) return fail(Errc::Io, "killed");
            std::memcpy(into, text.data() + at, size);
            at += size;
            return size;
        }};
    };
    Client elsewhere{daemon_.socket(), name_space() + "-other"};
    ASSERT_TRUE(ask(elsewhere.ensure_namespace()));
    ASSERT_TRUE(ask(elsewhere.write_blob(blob, up_to(text.size()), {})));
    EXPECT_FALSE(ask(client_->write_blob(blob, up_to(3U << 20U), {})));
    run_until("it is whole",
              [&] { return ask(client_->write_blob(blob, up_to(text.size()), {})).has_value(); });
    elsewhere.close();
}

// However many nodes ask: each piece may be 4 MiB.
TEST_F(ImagesTest, OnlySomePiecesAreInMemoryUntilTheyAreSent) {
    agent_starts();
    runs(request(slot(1), {}));
    const auto documents = ask(host::ctrd::read_documents(*client_, image().manifest));
    ASSERT_TRUE(documents);
    const auto& blob = documents->manifest.layers.front();
    std::deque<host::BlobPiece> got;
    for (std::size_t i = 0; i <= host::ctrd::kPiecesAtOnce; ++i) {
        runtime_->images()->read_blob(blob.digest, i, 100, [&](Result<host::BlobPiece> piece) {
            ASSERT_TRUE(piece) << piece.error().detail;
            got.push_back(std::move(*piece));
        });
    }
    run_until("as many as may be", [&] { return got.size() == host::ctrd::kPiecesAtOnce; });
    // A question that comes later is answered meanwhile.
    const auto all = ask(client_->read_piece(blob.digest, 0, 200));
    ASSERT_TRUE(all);
    EXPECT_EQ(got.size(), host::ctrd::kPiecesAtOnce);
    got.pop_front();
    run_until("the last", [&] { return got.size() == host::ctrd::kPiecesAtOnce; });
    EXPECT_EQ(got.back().bytes, all->substr(host::ctrd::kPiecesAtOnce, 100));
}

TEST_F(ImagesTest, PiecesEndWhereTheBlobDoes) {
    agent_starts();
    runs(request(slot(1), {}));  // From now on it is known where containerd keeps them.
    const auto manifest = image().manifest;
    const auto size = static_cast<std::uint64_t>(ask(client_->blob_size(manifest)).value_or(0));
    const auto read = [&](const std::string& digest, std::uint64_t offset) {
        std::optional<Result<host::BlobPiece>> out;
        runtime_->images()->read_blob(
            digest, offset, 100, [&](Result<host::BlobPiece> piece) { out = std::move(piece); });
        run_until("a piece", [&] { return out.has_value(); });
        return std::move(*out);
    };
    EXPECT_EQ(read(manifest, size - 3)->bytes.size(), 3U);
    EXPECT_EQ(read(manifest, size)->bytes, "");
    EXPECT_EQ(read(manifest, size + 7)->bytes, "");
    const auto nothing = read(host::oci::sha256("nobody has it"), 0);
    ASSERT_FALSE(nothing);
    EXPECT_EQ(nothing.error().code, Errc::NotFound);
}

TEST_F(ImagesTest, AreUnpackedByTwoAtOnceAndBothSucceed) {
    const auto busybox = image();
    forget_layers(busybox);
    const auto disks = std::make_shared<host::Disks>(loop_.get_executor());
    std::vector<Result<std::string>> ends;
    for (int i = 0; i < 2; ++i) {
        asio::co_spawn(loop_, host::ctrd::unpack_image(*client_, disks, busybox.manifest),
                       [&](const std::exception_ptr&, const Result<std::string>& end) {
                           ends.push_back(end);
                       });
    }
    run_until("both ends", [&] { return ends.size() == 2; });
    for (const auto& end : ends) {
        EXPECT_TRUE(end) << end.error().detail;
    }
    agent_starts();
    runs(request(slot(1), {}));
}

}  // namespace
}  // namespace shoal::tests
