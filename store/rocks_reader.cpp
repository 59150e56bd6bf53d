#include "store/rocks_reader.h"

#include "store/rocks_families.h"

#include <rocksdb/db.h>

#include <memory>
#include <utility>
#include <vector>

namespace shoal::store {

std::optional<Snapshot> read_stored_rows(const std::string& path) {
    std::vector<rocksdb::ColumnFamilyDescriptor> wanted;
    for (const char* name : kFamilies) {
        wanted.emplace_back(name, rocksdb::ColumnFamilyOptions{});
    }
    wanted.emplace_back();  // RocksDB requires its default family.
    std::vector<rocksdb::ColumnFamilyHandle*> handles;
    rocksdb::DB* opened = nullptr;
    if (!rocksdb::DB::OpenForReadOnly({}, path, wanted, &handles, &opened).ok())
        return std::nullopt;
    const std::unique_ptr<rocksdb::DB> db{opened};
    const std::vector<std::unique_ptr<rocksdb::ColumnFamilyHandle>> families(handles.begin(),
                                                                             handles.end());
    Snapshot rows;
    for (std::size_t table = 0; table < kFamilies.size(); ++table) {
        const std::unique_ptr<rocksdb::Iterator> at{db->NewIterator({}, families[table].get())};
        for (at->SeekToFirst(); at->Valid(); at->Next()) {
            const auto value = at->value();
            Bytes stored{value.data(), value.data() + value.size()};
            rows.push_back(
                {static_cast<Table>(table), at->key().ToString(), Blob{std::move(stored)}});
        }
        if (!at->status().ok()) return std::nullopt;
    }
    return rows;
}

}  // namespace shoal::store
