// `shoal login` and `shoal logout`: what nodes keep, so that they can fetch private images by
// themselves.
#include "cli/frame/commands.h"
#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/api/default_registry.h"
#include "node/api/endpoints/image_transfers.h"

#include <fmt/format.h>

#include <memory>
#include <string>

namespace shoal::cli {
namespace {

constexpr std::chrono::milliseconds kLoginPatience{90'000};  // with a registry that does not answer

struct LoginWords {
    std::string registry{api::kDefaultRegistry};
    std::string user{};
    bool password_stdin = false;
    bool insecure = false;
};

Outcome<std::string> user_of(Context& context, const LoginWords& words, const std::string& wanted) {
    if (!words.user.empty()) return words.user;
    if (!context.world.in_is_terminal || words.password_stdin) {
        return failed({Exit::Usage, wanted, "no user name was given", "-u USER"});
    }
    context.world.err << "user" << context.in_context() << ": " << std::flush;
    std::string line;
    std::getline(context.world.in, line);
    return line;
}

// Never a word of the command line: others on this machine could read it.
Outcome<std::string> password_of(Context& context, const LoginWords& words,
                                 const std::string& wanted) {
    if (words.password_stdin) {
        auto text = read_all(context.world.in);
        if (!text) return failed({Exit::Failed, wanted, text.error().detail, {}});
        while (text->ends_with('\n') || text->ends_with('\r')) {
            text->pop_back();
        }
        return std::move(*text);
    }
    if (!context.world.in_is_terminal) {
        return failed(
            {Exit::Usage, wanted, "no terminal to ask for a password", "--password-stdin < FILE"});
    }
    context.world.err << "password" << context.in_context() << ": " << std::flush;
    auto line = context.world.read_secret();
    context.world.err << '\n';
    return line;
}

Outcome<Exit> log_in(Context& context, const LoginWords& words) {
    const auto wanted = "log in to " + words.registry;
    const auto user = user_of(context, words, wanted);
    if (!user) return failed(user.error());
    const auto password = password_of(context, words, wanted);
    if (!password) return failed(password.error());
    if (password->empty()) return failed({Exit::Usage, wanted, "the password is empty", {}});
    const auto done =
        context.client.call(api::kPutLogin, {.wanted = wanted,
                                             .name = words.registry,
                                             .body = {{*user, *password}, words.insecure},
                                             .repeatable = true,
                                             .timeout = kLoginPatience});
    if (!done) return failed(done.error());
    const auto nodes = join(done->nodes, " and ");
    print(
        View{done->json,
             {done->host},
             fmt::format("logged in to {}; the credentials are stored on {}\n", done->host, nodes),
             {}},
        context.flags.shape, context.world.out);
    return Exit::Ok;
}

Outcome<Exit> log_out(Context& context, const LoginWords& words) {
    const auto done =
        context.client.call(api::kRemoveLogin, {.wanted = "log out of " + words.registry,
                                                .name = words.registry,
                                                .repeatable = true,
                                                .timeout = kLoginPatience});
    if (!done) return failed(done.error());
    const auto& left = or_empty(done->left);
    if (!left.empty()) {
        return failed({Exit::Failed, "log out of " + words.registry,
                       join(left, " and ") + " cannot be reached, and still has the credentials",
                       "run it again when the node is back: shoal logout " + words.registry});
    }
    print(View{done->json, {done->host}, fmt::format("logged out of {}\n", done->host), {}},
          context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace

void add_login_commands(Program& program) {
    auto words = std::make_shared<LoginWords>();
    auto login = program.command(
        program.root(), "login",
        "log in to an image registry; two nodes store the credentials to pull private images",
        [words](Context& context) { return log_in(context, *words); });
    login.add_option("REGISTRY", words->registry,
                     "registry host, such as hub.example or host:5000 (default: Docker Hub)");
    login.add_option("-u,--username", words->user, "user name");
    login.add_flag("--password-stdin", words->password_stdin,
                   "read the password from standard input");
    login.add_flag(
        "--insecure", words->insecure,
        "allow plain HTTP and unverified TLS certificates for this registry until logout");

    auto logout =
        program.command(program.root(), "logout",
                        "log out of an image registry and delete its credentials from all nodes",
                        [words](Context& context) { return log_out(context, *words); });
    logout.add_option("REGISTRY", words->registry, "registry host (default: Docker Hub)");
}

}  // namespace shoal::cli
