// `shoal image load|ls|rm|prune`: what jobs are made of.
#include "cli/client/access_denial.h"
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/images/image_load.h"
#include "cli/text/human.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <memory>
#include <string>
#include <vector>

namespace shoal::cli {
namespace {

// "on disk: a 230 MiB, b 54 MiB": layers that images share are there once. Nothing from a node that
// does not know yet.
std::string disk_use(Context& context) {
    const auto answer =
        context.client.call({.wanted = "read the disk usage of images", .path = "/v1/images/disk"});
    if (!answer || answer->body.empty()) return {};
    std::vector<std::string> nodes;
    for (const auto& one : answer->body) {
        nodes.push_back(printable(text_at(one, "node")) + " " + human_size(count_at(one, "bytes")));
    }
    return "on disk: " + join(nodes, ", ") + "\n";
}

Outcome<View> image_list(Context& context) {
    auto answer = context.client.call({.wanted = "list the images", .path = "/v1/images"});
    if (!answer) return failed(answer.error());
    const auto& images = answer->body;
    std::vector<std::string> header{"IMAGE", "DIGEST", "SIZE", "AGE", "NODES", "JOBS"};
    if (context.wide()) header.emplace_back("PLATFORMS");
    Table table{header};
    table.wrap_last_column(context.width());
    for (const auto& image : images) {
        const auto name = text_at(image, "name");
        const auto digest = text_at(image, "digest");
        const auto nodes = texts_at(image, "nodes");
        std::vector<Cell> row{name.empty() ? Cell{"<none>"} : Cell{name},
                              {context.wide() ? digest : short_image(digest)},
                              {human_size(count_at(image, "size"))},
                              {age_of(text_at(image, "at"), context.world.wall())},
                              nodes.empty() ? Cell{"none", Tone::Bad} : Cell{join(nodes, ",")},
                              {join(texts_at(image, "jobs"), ",")}};
        if (context.wide()) row.push_back({join(texts_at(image, "platforms"), ",")});
        table.row(std::move(row));
    }
    return View{images,
                texts_of(images, "name"),
                context.printed(table) + (context.talkative() ? disk_use(context) : ""),
                {}};
}

Outcome<Exit> remove_image(Context& context, const std::string& name) {
    return send_write(context,
                      {.wanted = "remove image '" + name + "'",
                       .method = "DELETE",
                       .path = "/v1/images/" + url_escaped(name)},
                      name,
                      fmt::format("'{}' removed; its layers are deleted when nothing uses them",
                                  printable(name)));
}

// Every node that is there, one after the other; those that do not answer are named.
Outcome<Exit> prune(Context& context) {
    const std::string wanted = "remove unused images";
    const auto nodes = fetch_nodes(context.client, wanted);
    if (!nodes) return failed(nodes.error());
    View view{Json::array(), {}, {}, {}};
    std::uint64_t count = 0;
    std::uint64_t bytes = 0;
    for (const auto& node : *nodes) {
        if (node.standing != "alive") continue;
        // That node itself has answered, by whichever of its names it was called.
        if (!context.flags.node.empty() && !node.self) continue;
        const auto answer = context.client.call_at(
            node.name, {.wanted = wanted, .method = "POST", .path = "/v1/images/prune"});
        if (!answer && is_access_denial(answer.error())) return failed(answer.error());
        if (!answer) {
            warn(context, node.name + ": " + answer.error().happened);
            continue;
        }
        const auto removed = texts_at(answer->body, "removed");
        Json one = {{"node", node.name}};
        one.update(answer->body);
        view.document.push_back(std::move(one));
        count += removed.size();
        bytes += count_at(answer->body, "bytes");
        for (const auto& digest : removed) {
            view.names.push_back(digest);
            view.text += fmt::format("{}: {} removed\n", printable(node.name), short_image(digest));
        }
    }
    view.text += fmt::format("{} removed, {} freed\n", counted(count, "image"), human_size(bytes));
    print(view, context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace

void add_image_commands(Program& program) {
    auto& group = program.group("image", "manage images");
    auto words = std::make_shared<LoadWords>();
    auto loading = program.command(
        group, "load", "load an image from an archive; other nodes fetch it when they need it",
        [words](Context& context) { return load_image(context, *words); });
    loading
        .add_option("FILE", words->file,
                    "OCI archive or output of 'docker save', or '-' for standard input")
        .required();
    loading
        .add_option("--name", words->name,
                    "name for the image, if the archive contains exactly one")
        .type_name("NAME");

    program.command(group, "ls", "list images and the nodes that have them",
                    [](Context& context) { return show(context, image_list); }, {.watch = true});

    auto name = std::make_shared<std::string>();
    auto removal =
        program.command(group, "rm", "remove an image name; fails if a job uses the image",
                        [name](Context& context) { return remove_image(context, *name); },
                        {.acks = true, .objects = Objects::Images});
    removal.add_option("IMAGE", *name, "name of the image").required();

    program.command(group, "prune",
                    "remove images that have no name and that no job uses, on all nodes",
                    [](Context& context) { return prune(context); });
}

}  // namespace shoal::cli
