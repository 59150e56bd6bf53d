// The free room of nodes, for clients that place their tasks themselves.
#pragma once

#include "node/api/endpoints/nodes.h"

namespace shoal::api {

struct Offer {
    std::string node{};
    std::string zone{};
    std::map<std::string, std::string> labels{};
    Resources free{};
};

SHOAL_SCHEMA("Offer", Offer, ROW(node), ROW(zone), ROW(labels), ROW(free));

struct OfferQuery {
    std::optional<std::string> cpus{};
    std::optional<std::string> memory{};
};

SHOAL_FIELDS(OfferQuery, ROW(cpus), ROW(memory));

inline constexpr Endpoint<std::vector<Offer>, None, OfferQuery> kListOffers{
    "GET", "/v1/offers", Permission::ViewState, "lists the nodes that have room for a task"};

struct AcceptOfferQuery {
    std::string submission{};
};

SHOAL_FIELDS(AcceptOfferQuery, ROW(submission));

struct AcceptedOffer {
    Written written{};
    std::string name{};
    std::string node{};
};

SHOAL_FIELDS(AcceptedOffer, FLAT(written), ROW(name), ROW(node));

inline constexpr Endpoint<AcceptedOffer, JobBody, AcceptOfferQuery> kAcceptOffer{
    "POST", "/v1/offers/{node}/accept", Permission::Deploy,
    "creates a job with one replica on a node, or none if the node declines"};

}  // namespace shoal::api
