// Generated trees that change between and during rounds.
#include "node/base/random.h"
#include "tests/copier/rig.h"
#include "tests/support/seeds.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <thread>

namespace shoal::host::copier {
namespace {

// Many changes do not fit the file that they meet, and fail harmlessly.
class Mutator {
public:
    Mutator(std::string home, std::uint64_t seed) : home_(std::move(home)), random_(seed) {}

    void change(int count) {
        for (; count > 0; --count) {
            const auto volume = home_ + (random_.below(4) == 0 ? "/src/b.0" : "/src/a.0");
            const auto path = any_path(volume);
            const auto way = random_.below(4);
            if (way == 0) change_content(path);
            if (way == 1) change_attributes(path.c_str());
            if (way > 1) change_name(path.c_str(), any_path(volume).c_str());
        }
    }

private:
    std::string any_path(std::string path) {
        static const std::array<std::string, 6> kNames{"a",        "-b c", "\n\\*",
                                                       "\xff\x01", "...",  std::string(255, 'n')};
        do {
            path.append("/").append(kNames.at(random_.below(kNames.size())));
        } while (std::filesystem::is_directory(path, ignored_) && random_.below(6) != 0 &&
                 path.size() < 1000);
        return path;
    }

    bool change_content(const std::string& path) {
        const os::Descriptor file{
            ::open(path.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644)};
        const auto offset =
            static_cast<off_t>(random_.below(random_.below(8) == 0 ? 3'000'000 : 70'000));
        const std::string data(1 + random_.below(40'000), static_cast<char>(random_.below(4)));
        switch (random_.below(6)) {
            case 0:
                return ::ftruncate(file.get(), offset) == 0;
            case 1:
                return ::fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, offset,
                                   40'000) == 0;
            case 2: {
                if (::lseek(file.get(), 0, SEEK_END) <= 0) return false;
                auto* page =
                    static_cast<char*>(::mmap(nullptr, 1, PROT_WRITE, MAP_SHARED, file.get(), 0));
                *page = data[0];
                return ::munmap(page, 1) == 0;
            }
            default:
                return ::pwrite(file.get(), data.data(), data.size(), offset) > 0;
        }
    }

    bool change_attributes(const char* path) {
        const auto n = static_cast<std::uint32_t>(random_.below(010000));
        const std::array<std::uint32_t, 11> acl{2,   0x70001, ~0U, 0x50002, n,  0x50004,
                                                ~0U, 0x70010, ~0U, 0x20,    ~0U};
        const std::array<std::uint32_t, 5> capability{0x02000001, n};
        const std::array<timespec, 2> times{{{n, 0}, {n, n}}};
        switch (random_.below(9)) {
            case 0:
                return ::chmod(path, n | 0700U) == 0;
            case 1:
                return ::lchown(path, n, n + 1) == 0;
            case 2:
                return ::lsetxattr(path, "user.a", &n, n % 4, 0) == 0;
            case 3:
                return ::lsetxattr(path, "trusted.a", &n, sizeof n, 0) == 0;
            case 4:
                return ::lremovexattr(path, n % 2 == 0 ? "user.a" : "system.posix_acl_access") == 0;
            case 5:
                return ::lsetxattr(path, "system.posix_acl_access", acl.data(), sizeof acl, 0) == 0;
            case 6:
                return ::lsetxattr(path, "system.posix_acl_default", acl.data(), sizeof acl, 0) ==
                       0;
            case 7:
                return ::lsetxattr(path, "security.capability", capability.data(),
                                   sizeof capability, 0) == 0;
            default:
                return ::utimensat(AT_FDCWD, path, times.data(), AT_SYMLINK_NOFOLLOW) == 0;
        }
    }

    bool change_name(const char* path, const char* other) {
        switch (random_.below(10)) {
            case 0:
                return std::filesystem::remove_all(path, ignored_) > 0;
            case 1:
                return ::rename(path, other) == 0;
            case 2:
                return ::renameat2(AT_FDCWD, path, AT_FDCWD, other, RENAME_EXCHANGE) == 0;
            case 3:
                return ::symlink(std::to_string(random_.below(3)).c_str(), path) == 0;
            case 4:
                return ::mknod(path, random_.below(2) == 0 ? S_IFIFO | 0600 : S_IFSOCK | 0600, 0) ==
                       0;
            case 5:
            case 6:
                ::unlink(path);
                return ::mkdir(path, 0755) == 0;
            default:
                ::unlink(other);
                return ::link(path, other) == 0;
        }
    }

    std::string home_;
    Random random_;
    std::error_code ignored_;
};

void run_generated_rounds(std::uint64_t seed) {
    SCOPED_TRACE(tests::replay(seed));
    Rig rig;
    if (seed % 2 == 0) rig.use_mock_cgroup();
    Mutator mutator{rig.home, seed};
    mutator.change(500);
    if (seed % 16 == 2) rig.let_age();
    for (int round = 0; round < 7; ++round) {
        rig.sh("echo >>src/b.0/log");  // No round is idle.
        if (round == 4) rig.sh("rm index");
        std::jthread writer{[&](const std::stop_token& stop) {
            while (round >= 5 && !stop.stop_requested()) {
                mutator.change(1);
            }
        }};
        rig.before_freeze = [&] {
            writer = {};
            mutator.change(30);
        };
        rig.sound_round();
        if (::testing::Test::HasFailure()) return;
        mutator.change(60);
    }
}

TEST(Generated, CopiesEqualTheirSources) {
    for (const auto seed : tests::seeds(4)) {
        run_generated_rounds(seed);
        ASSERT_FALSE(HasFailure());
    }
}

}  // namespace
}  // namespace shoal::host::copier
