// How images arrive at a node: from a registry, in an uploaded archive, or from another node.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct RegistryLogin {
    std::string user{};
    std::string password{};
    std::string identity_token{};  // instead of the other two
};

SHOAL_SCHEMA("Login", RegistryLogin, ROW(user).when(value.identity_token.empty()),
             ROW(password).when(value.identity_token.empty()), ROW(identity_token).if_set());

struct NewLogin {
    RegistryLogin login{};
    bool insecure = false;
};

SHOAL_FIELDS(NewLogin, FLAT(login), ROW(insecure).if_set().expects("true or false"));

struct LoginQuery {
    bool copy = false;
};

SHOAL_FIELDS(LoginQuery, ROW(copy).spelled(Row::Flag::Number).for_nodes());

struct StoredLogin {
    std::string host{};
    std::vector<std::string> nodes{};
};

SHOAL_FIELDS(StoredLogin, ROW(host), ROW(nodes).if_set());

inline constexpr Endpoint<StoredLogin, NewLogin, LoginQuery> kPutLogin{
    "PUT", "/v1/logins/{registry}", Permission::Administer, "verifies and stores a registry login"};

struct RemovedLogin {
    std::string host{};
    std::optional<std::vector<std::string>> nodes{};
    std::optional<std::vector<std::string>> left{};  // the absent nodes that still have the login
};

SHOAL_FIELDS(RemovedLogin, ROW(host), ROW(nodes), ROW(left));

inline constexpr Endpoint<RemovedLogin, None, LoginQuery> kRemoveLogin{
    "DELETE", "/v1/logins/{registry}", Permission::Administer, "removes a registry login"};

struct NewPull {
    std::string image{};
    std::optional<nlohmann::ordered_json> login{};  // The handler reads it with parse_login().
    bool insecure = false;
    bool if_unknown = false;
};

SHOAL_FIELDS(NewPull, ROW(image), ROW(login).refers_to("Login"),
             ROW(insecure).if_set().expects("true or false"), ROW(if_unknown).if_set().tolerant());

inline constexpr Endpoint<Identifier, NewPull> kBeginPull{
    "POST", "/v1/pulls", Permission::Deploy, "starts to pull an image from its registry"};

struct Pull {
    std::string state{};  // "asking", "pulling" or "done"
    std::string name{};
    std::string digest{};
    std::uint64_t size = 0;
    std::uint64_t bytes = 0;
    std::string progress{};
};

SHOAL_FIELDS(Pull, ROW(state), ROW(name), ROW(digest), ROW(size), ROW(bytes), ROW(progress));

inline constexpr Endpoint<Pull> kShowPull{"GET", "/v1/pulls/{id}", Permission::Deploy,
                                          "returns the progress of a pull"};

inline constexpr Endpoint<Identifier> kBeginUpload{"POST",
                                                   "/v1/uploads",
                                                   Permission::Deploy,
                                                   "starts the upload of an image archive",
                                                   {Who::Holder}};

struct UploadQuery {
    std::optional<std::uint64_t> offset{};
};

SHOAL_FIELDS(UploadQuery, ROW(offset).expects("a whole number of bytes"));

struct UploadSize {
    std::uint64_t size = 0;
};

SHOAL_FIELDS(UploadSize, ROW(size));

inline constexpr Endpoint<UploadSize, Octets, UploadQuery> kAppendToUpload{
    "PUT",
    "/v1/uploads/{id}",
    Permission::Deploy,
    "appends a chunk to an upload",
    {Who::Holder}};

inline constexpr const char* kExpectedVariant = "expected the digest of an image, and a name";

struct ImageLoad {
    std::optional<std::string> name{};          // By default, the archive names its images.
    std::optional<std::string> combine_with{};  // the digest of another platform's variant
};

SHOAL_FIELDS(ImageLoad, ROW(name), ROW(combine_with).expects(kExpectedVariant));

struct UploadState {
    std::string state{};
};

SHOAL_FIELDS(UploadState, ROW(state));

inline constexpr Endpoint<UploadState, ImageLoad> kLoadUpload{
    "POST",
    "/v1/uploads/{id}/load",
    Permission::Deploy,
    "loads the images of an uploaded archive",
    {Who::Holder}};

struct LoadedImage {
    std::string name{};
    std::string digest{};
    std::uint64_t size = 0;
    std::vector<std::string> platforms{};
};

SHOAL_SCHEMA("LoadedImage", LoadedImage, ROW(name), ROW(digest), ROW(size), ROW(platforms));

struct Upload {
    std::string state{};  // "receiving", "loading" or "done"
    std::optional<std::uint64_t> size{};
    std::optional<std::vector<LoadedImage>> images{};
};

SHOAL_FIELDS(Upload, ROW(state), ROW(size), ROW(images));

inline constexpr Endpoint<Upload> kShowUpload{"GET",
                                              "/v1/uploads/{id}",
                                              Permission::Deploy,
                                              "returns the progress of an upload",
                                              {Who::Holder}};

inline constexpr Endpoint<Empty> kCancelUpload{"DELETE",
                                               "/v1/uploads/{id}",
                                               Permission::Deploy,
                                               "cancels an upload",
                                               {Who::Holder}};

struct BlobQuery {
    std::uint64_t offset = 0;
    std::uint64_t length = 0;
    std::optional<std::string> image{};  // The node may pull this image to get the blob.
    std::optional<std::string> architecture{};
};

SHOAL_FIELDS(BlobQuery, ROW(offset), ROW(length), ROW(image).for_nodes(),
             ROW(architecture).for_nodes());

inline constexpr Endpoint<Octets, None, BlobQuery> kReadBlob{
    "GET",
    "/v1/blobs/{digest}",
    Permission::Administer,
    "returns a part of an image blob, for transfers between nodes",
    {Who::Holder}};

}  // namespace shoal::api
