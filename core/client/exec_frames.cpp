// SPDX-License-Identifier: MPL-2.0
#include "core/client/exec_frames.h"

#include <algorithm>

#include "core/base/fields.h"
#include "core/base/json.h"
#include "core/base/text/base64.h"

namespace core::client {
namespace {

struct StreamPart {
  std::string data;
  bool close = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("data", &StreamPart::data);
    visit("close", &StreamPart::close);
  }
};
struct SizePart {
  std::int64_t height = 0, width = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("height", &SizePart::height);
    visit("width", &SizePart::width);
  }
};
struct InputFrame {
  StreamPart in;
  SizePart size;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("stdin", &InputFrame::in);
    visit("tty_size", &InputFrame::size);
  }
};
struct ExitPart {
  std::int64_t exit_code = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("exit_code", &ExitPart::exit_code);
  }
};
struct OutputFrame {
  StreamPart out, err;
  bool exited = false;
  ExitPart result;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("stdout", &OutputFrame::out);
    visit("stderr", &OutputFrame::err);
    visit("exited", &OutputFrame::exited);
    visit("result", &OutputFrame::result);
  }
};

void write_part(json::Writer& w, std::string_view name, ByteView data, bool close) {
  if (data.empty() && !close) return;
  w.key(name);
  w.begin_object();
  if (!data.empty()) {
    w.key("data");
    w.string(to_base64(data));
  }
  if (close) {
    w.key("close");
    w.boolean(true);
  }
  w.end_object();
}

Result<Bytes> bytes_in(const StreamPart& part) {
  auto bytes = from_base64(part.data);
  if (!bytes) return Error{Errc::invalid, "the data of the exec frame is not base64"};
  return std::move(*bytes);
}

std::uint16_t cells(std::int64_t n) {
  return static_cast<std::uint16_t>(std::clamp<std::int64_t>(n, 0, 9999));
}

}  // namespace

std::string to_frame(const ExecInput& input) {
  json::Writer w;
  w.begin_object();
  write_part(w, "stdin", input.data, input.end);
  if (input.size) {
    w.key("tty_size");
    w.begin_object();
    w.key("height");
    w.int64(input.size->rows);
    w.key("width");
    w.int64(input.size->columns);
    w.end_object();
  }
  w.end_object();
  return w.take();
}

Result<ExecInput> parse_exec_input(std::string_view frame) {
  TRY(const auto read, from_json<InputFrame>(frame));
  ExecInput out{.data = {}, .end = read.in.close, .size = {}};
  TRY(out.data, bytes_in(read.in));
  if (read.size.height > 0 || read.size.width > 0)
    out.size = {cells(read.size.height), cells(read.size.width)};
  return out;
}

std::string to_frame(const ExecOutput& output) {
  json::Writer w;
  w.begin_object();
  write_part(w, output.is_stderr ? "stderr" : "stdout", output.data, output.end);
  if (output.exit_code) {
    w.key("exited");
    w.boolean(true);
    w.key("result");
    w.begin_object();
    if (*output.exit_code != 0) {
      w.key("exit_code");
      w.int64(*output.exit_code);
    }
    w.end_object();
  }
  w.end_object();
  return w.take();
}

Result<ExecOutput> parse_exec_output(std::string_view frame) {
  TRY(const auto read, from_json<OutputFrame>(frame));
  const bool is_stderr = !read.err.data.empty() || read.err.close;
  const auto& part = is_stderr ? read.err : read.out;
  ExecOutput out{.is_stderr = is_stderr, .data = {}, .end = part.close, .exit_code = {}};
  TRY(out.data, bytes_in(part));
  if (read.exited) out.exit_code = read.result.exit_code;
  return out;
}

}  // namespace core::client
