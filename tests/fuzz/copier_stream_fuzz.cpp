// The copier's decoders, and its receiver with streams that have valid checksums.
#include "node/volumes/copier/index.h"
#include "node/volumes/copier/receiver.h"
#include "tests/fuzz/feed.h"

#include <array>
#include <fcntl.h>
#include <sys/socket.h>

namespace shoal::host::copier {
namespace {

// However these names are combined, a receiver without guards would stay in the test's directory.
Bytes any_payload(fuzz::Feed& feed, Tag tag, const std::string& outside) {
    const Path names{"v", "a", "b", "f", "", ".", "a/f", outside, outside + "/f"};
    const std::vector<std::uint32_t> types{S_IFREG, S_IFLNK, S_IFIFO, S_IFDIR, S_IFBLK};
    const auto& name = feed.pick(names);
    switch (tag) {
        case Tag::Enter:
        case Tag::Remove:
            return to_bytes(name);
        case Tag::Link:
            return wire::encode(HardLink{name, feed.chance(2) ? Path{"v", feed.pick(names)}
                                                              : Path{"v", feed.pick(names), "f"}});
        case Tag::Create:
        case Tag::Patch:
        case Tag::Leave:
            return wire::encode(Entry{name, feed.pick(types) | 0700U, ::geteuid(), ::getegid(), 0,
                                      0, feed.number(), feed.pick(names)});
        case Tag::Item:
            return feed.damaged(wire::encode(std::pair{name, Item{}}));
        default:
            return feed.damaged(wire::encode(std::vector<BlockHash>{{feed.byte() * kBlock, {}}}));
    }
}

void fuzz_decoders(ByteView bytes) {
    (void)wire::decode<Hello>(bytes);
    (void)wire::decode<Entry>(bytes);
    (void)wire::decode<HardLink>(bytes);
    (void)wire::decode<Closing>(bytes);
    fuzz::Feed feed{bytes.data(), bytes.size()};
    Bytes payload;
    const auto next = [&] {
        const auto tag = feed.pick(std::vector{Tag::End, Tag::Item, Tag::Blocks});
        payload = any_payload(feed, tag, "x");
        return Frame{tag, feed.below(4), payload};
    };
    (void)attempt([&] { (void)shape_of(read_index(next)); });
}

Bytes any_stream(fuzz::Feed& feed, const std::string& outside) {
    Framing framing;
    Bytes out;
    const bool damage = feed.byte() > 240;
    framing.append({Tag::Hello, kFormat, wire::encode(Hello{1, {{"v", {}}}})}, out);
    framing.append({Tag::Enter, 0, to_bytes("v")}, out);
    for (auto steps = feed.below(32); steps > 0; --steps) {
        const auto tag = static_cast<Tag>(feed.below(19));
        framing.append({tag, feed.number(feed.chance(2) ? 1 : 8), any_payload(feed, tag, outside)},
                       out);
    }
    framing.append(
        {Tag::Leave, 0, wire::encode(Entry{"v", S_IFDIR | 0700, ::geteuid(), ::getegid()})}, out);
    framing.append({Tag::End}, out);
    framing.append({Tag::Close, 0, wire::encode(Closing{})}, out);
    return damage ? feed.damaged(out) : out;
}

void fuzz_receiver(fuzz::Feed feed) {
    std::string home = "/dev/shm/shoal-fuzz-XXXXXX";  // Syncs are free there.
    SHOAL_CHECK(::mkdtemp(home.data()) != nullptr);
    for (const auto* name : {"/watched", "/watched/d", "/copy", "/copy/volumes"}) {
        SHOAL_CHECK(::mkdir((home + name).c_str(), 0700) == 0);
    }
    (void)open_path(home + "/watched/d/f", O_CREAT | O_WRONLY);
    const auto watched = open_path(home + "/watched", O_PATH);
    const auto before = survey(watched.get()).fingerprint;
    if (feed.chance(2)) SHOAL_CHECK(adopt_copy({home + "/copy"}).error.empty());

    const auto stream = any_stream(feed, home + "/watched/d");
    std::array<int, 2> ends{};
    SHOAL_CHECK(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) == 0);
    const Descriptor ours{ends[0]};
    const Descriptor theirs{ends[1]};
    SHOAL_CHECK(::write(ours.get(), stream.data(), stream.size()) == std::ssize(stream));
    ::shutdown(ours.get(), SHUT_WR);
    // The shape is always wrong, which the receiver finds after it has applied the steps.
    SHOAL_CHECK(!receive_round({home + "/copy", {"v"}}, theirs.get()).error.empty());
    SHOAL_CHECK(!verify_copy({home + "/copy", {"v"}}).error.empty());
    SHOAL_CHECK(survey(watched.get()).fingerprint == before);
    SHOAL_CHECK(remove_copy(home).has_value());
}

}  // namespace
}  // namespace shoal::host::copier

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    shoal::host::copier::fuzz_decoders({data, size});
    shoal::host::copier::fuzz_receiver({data, size});
    return 0;
}
