// Opens the journal at the start of the agent. The agent starts even with a damaged one, or the
// containers of this node would run on with nobody to look after them.
#pragma once

#include "node/base/journal.h"
#include "node/base/result.h"
#include "node/base/time.h"
#include "node/platform/identity/disk_key.h"
#include "store/rocks_journal.h"

#include <map>
#include <memory>
#include <string>

namespace shoal::host {

struct Journal {
    std::unique_ptr<store::RocksJournal> file{};
    Snapshot rows{};
    std::map<std::string, std::string> remarks{};  // for people, by what each is about
};

// A damaged journal is set aside as PATH.damaged-DATE, never deleted, and an empty one takes its
// place. Nothing is touched if this one is in use, of a newer shoal, encrypted with another key, or
// cannot be read now.
[[nodiscard]] Result<Journal> open_journal(const std::string& path, const SharedDiskKey& key,
                                           WallTime now);

// Replaces an unencrypted database with an encrypted one, in new files. Damaged databases cannot be
// encrypted and are deleted. The caller has a backup of all of them, and restores it on a failure.
[[nodiscard]] Result<void> encrypt_journal(const std::string& path, const SharedDiskKey& key);

}  // namespace shoal::host
