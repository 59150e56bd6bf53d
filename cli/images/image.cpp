// `shoal image load|ls|outdated|rm|prune`: what jobs are made of.
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/images/image_load.h"
#include "cli/images/image_outdated.h"
#include "cli/images/image_prune.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/images.h"

#include <fmt/format.h>

#include <memory>
#include <string>
#include <vector>

namespace shoal::cli {
namespace {

// "on disk: a 230 MiB, b 54 MiB": layers that images share are there once. Nothing from a node that
// does not know yet.
std::string disk_use(Context& context) {
    const auto answer = context.client.call(api::kShowImageDisk, {"read the disk usage of images"});
    if (!answer || answer->empty()) return {};
    std::vector<std::string> nodes;
    for (const auto& one : *answer) {
        nodes.push_back(printable(one.node) + " " + human_size(one.bytes));
    }
    return "on disk: " + join(nodes, ", ") + "\n";
}

Outcome<View> image_list(Context& context) {
    const auto images = context.client.call(api::kListImages, {"list the images"});
    if (!images) return failed(images.error());
    std::vector<std::string> header{"IMAGE", "DIGEST", "SIZE", "AGE", "NODES", "JOBS"};
    if (context.wide()) header.emplace_back("PLATFORMS");
    Table table{header};
    table.wrap_last_column(context.width());
    for (const auto& image : *images) {
        std::vector<Cell> row{
            image.name.empty() ? Cell{"<none>"} : Cell{image.name},
            {context.wide() ? image.digest : short_image(image.digest)},
            {human_size(image.size)},
            {age_of(image.at, context.world.wall())},
            image.nodes.empty() ? Cell{"none", Tone::Bad} : Cell{join(image.nodes, ",")},
            {join(image.jobs, ",")}};
        if (context.wide()) row.push_back({join(image.platforms, ",")});
        table.row(std::move(row));
    }
    return View{json_of(*images),
                column(*images, &api::Image::name),
                context.printed(table) + (context.talkative() ? disk_use(context) : ""),
                {}};
}

Outcome<Exit> remove_image(Context& context, const std::string& name) {
    return send_write(context,
                      request_for(api::kRemoveImage, {"remove image '" + name + "'", name}), name,
                      fmt::format("'{}' removed; its layers are deleted when nothing uses them",
                                  printable(name)));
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

    auto all = std::make_shared<bool>(false);
    program
        .command(group, "outdated", "list the jobs whose tag now has another image",
                 [all](Context& context) { return list_outdated_images(context, *all); })
        .add_flag("-a,--all", *all, "also list current, pinned and local images");

    auto name = std::make_shared<std::string>();
    auto removal =
        program.command(group, "rm", "remove an image name; fails if a job uses the image",
                        [name](Context& context) { return remove_image(context, *name); },
                        {.acks = true, .objects = Objects::Images});
    removal.add_option("IMAGE", *name, "name of the image").required();

    auto options = std::make_shared<PruneOptions>();
    auto prune = program.command(
        group, "prune", "remove images that have no name and that no job uses, on all nodes",
        [options](Context& context) { return prune_images(context, *options); });
    prune.add_flag("-a,--all", options->all,
                   "also remove the named images that no job or kept release uses, even those that "
                   "cannot be pulled again");
    prune
        .add_option("--older-than", options->older_than,
                    "with --all, keep the names that are newer than this, such as 7d")
        .type_name("DURATION")
        .when_given([options] { options->has_age = true; });
}

}  // namespace shoal::cli
