// SPDX-License-Identifier: MPL-2.0
#include "net/uv/unix_socket.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <utility>

#include "core/base/limits.h"
#include "net/uv/error.h"
#include "net/uv/native.h"
#include "net/uv/pipe.h"
#include "net/uv/stream_state.h"

namespace net::uv {

Owned<Stream::State> make_pipe_state(Loop& loop) {
  Owned<Stream::State> state(new Stream::State);
  ASSERT(uv_pipe_init(&loop.state().loop, &state->pipe, 0) == 0);
  state->handle.data = state.get();
  return state;
}

namespace {

core::Status check_path(const std::string& path) {
  if (path.empty() || path.size() > core::limits::kUnixSocketPathBytesMax)
    return core::Error{core::Errc::invalid, "socket path \"" + path + "\" must have 1 to 107 bytes"};
  return core::ok_status();
}

// A path that the kernel takes: a longer one is reached through its open directory.
struct Reached {
  Descriptor directory{-1};
  std::string path;
};
Reached reached(const std::string& path) {
  const auto slash = path.rfind('/');
  if (path.size() <= core::limits::kUnixSocketPathBytesMax || slash == std::string::npos)
    return {.path = path};
  Descriptor directory(::open(path.substr(0, slash + 1).c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  auto shorter = "/proc/self/fd/" + std::to_string(directory.number()) + path.substr(slash);
  return {.directory = std::move(directory), .path = std::move(shorter)};
}

// Deleted when libuv calls back, which it does even if the handle is closed first.
struct UnixConnectRequest {
  uv_connect_t request{};
  UnixConnect::State* attempt = nullptr;  // null once the attempt was given up
};

}  // namespace

struct UnixListener::State {
  uv_pipe_t handle{};
  bool detached = false;
  Loop* loop = nullptr;
  OnConnection on_connection;

  void on_incoming(int status) {
    if (detached || status < 0) return;
    auto accepted = make_pipe_state(*loop);
    if (uv_accept(reinterpret_cast<uv_stream_t*>(&handle), &accepted->stream) != 0) return;
    on_connection(Stream(std::move(accepted)));
  }
};

core::Result<UnixListener> UnixListener::listen(Loop& loop, const std::string& path,
                                                OnConnection on_connection) {
  TRY(check_path(path));
  Owned<State> state(new State);
  state->loop = &loop;
  state->on_connection = std::move(on_connection);
  ASSERT(uv_pipe_init(&loop.state().loop, &state->handle, 0) == 0);
  state->handle.data = state.get();
  int status = uv_pipe_bind(&state->handle, path.c_str());
  if (status == 0) {
    // Others cannot connect before listen(), so the default mode is never exposed. Who may write to the
    // directory could have put a link there already.
    if (::fchmodat(AT_FDCWD, path.c_str(), S_IRUSR | S_IWUSR, AT_SYMLINK_NOFOLLOW) != 0)
      return core::Error{core::Errc::io, "chmod " + path};
    status = uv_listen(reinterpret_cast<uv_stream_t*>(&state->handle), 128, [](uv_stream_t* s, int problem) {
      static_cast<State*>(s->data)->on_incoming(problem);
    });
  }
  if (status < 0) return error_from(status, "listen on " + path);
  return UnixListener(std::move(state));
}

UnixListener::UnixListener(Owned<State> state) : state_(std::move(state)) {}
UnixListener::UnixListener(UnixListener&&) noexcept = default;
UnixListener& UnixListener::operator=(UnixListener&&) noexcept = default;
UnixListener::~UnixListener() = default;

struct UnixConnect::State {
  std::string what;
  Done<Stream> done;
  Owned<Stream::State> stream;
  UnixConnectRequest* request = nullptr;
  Deferred fail;
  core::Error failure;

  explicit State(Loop& loop) : fail(loop, [this] { finish(core::Error(failure)); }) {}
  ~State() {
    if (request != nullptr) request->attempt = nullptr;
  }
  // Ends the attempt; `done` may destroy this object.
  void finish(core::Result<Stream> result) {
    stream.reset();
    auto tell = std::exchange(done, {});
    tell(std::move(result));
  }
  void on_connected(int status) {
    request = nullptr;
    if (status < 0) return finish(error_from(status, what));
    Stream connected(std::move(stream));
    finish(std::move(connected));
  }
};

UnixConnect::UnixConnect(Loop& loop, const std::string& path, Done<Stream> done) : state_(new State(loop)) {
  auto& state = *state_;
  state.what = "connect to " + path;
  state.done = std::move(done);
  const auto near = reached(path);
  if (auto status = check_path(near.path); !status.ok()) {
    state.failure = status.error();
    state.fail.schedule();
    return;
  }
  state.stream = make_pipe_state(loop);
  state.request = new UnixConnectRequest;
  state.request->attempt = &state;
  state.request->request.data = state.request;
  uv_pipe_connect(&state.request->request, &state.stream->pipe, near.path.c_str(),
                  [](uv_connect_t* r, int problem) {
                    std::unique_ptr<UnixConnectRequest> owned(static_cast<UnixConnectRequest*>(r->data));
                    if (owned->attempt != nullptr) owned->attempt->on_connected(problem);
                  });
}

UnixConnect::UnixConnect(UnixConnect&&) noexcept = default;
UnixConnect& UnixConnect::operator=(UnixConnect&&) noexcept = default;
UnixConnect::~UnixConnect() = default;

}  // namespace net::uv
