// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/artifact_source.h"

#include <algorithm>
#include <array>
#include <optional>

namespace core::model {
namespace {

constexpr std::string_view kPlain = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.~";

// The options that a getter handles itself. All others are part of the URL.
std::string_view own_options(Getter getter) {
  switch (getter) {
    case Getter::http:
      return " checksum archive filename ";
    case Getter::git:
      return " checksum archive ref depth sshkey ";
    case Getter::s3:
      return " checksum archive filename region version aws_access_key_id aws_access_key_secret "
             "aws_access_token "
             "aws_profile ";
    case Getter::file:
      return " checksum archive ";
  }
  UNREACHABLE();
}

std::optional<Getter> getter_of(std::string_view word) {
  if (word == "http" || word == "https") return Getter::http;
  if (word == "git" || word == "ssh") return Getter::git;
  if (word == "s3") return Getter::s3;
  if (word == "file") return Getter::file;
  return std::nullopt;
}

int hex_digit(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  return c >= 'A' && c <= 'F' ? c - 'A' + 10 : -1;
}

// A plus sign is a blank only in a query.
std::string unescaped(std::string_view text, bool in_query = true) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool escape =
        text[i] == '%' && i + 2 < text.size() && hex_digit(text[i + 1]) >= 0 && hex_digit(text[i + 2]) >= 0;
    if (escape)
      out += static_cast<char>(hex_digit(text[i + 1]) * 16 + hex_digit(text[i + 2])), i += 2;
    else
      out += in_query && text[i] == '+' ? ' ' : text[i];
  }
  return out;
}

std::string escaped(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (kPlain.find(c) != std::string_view::npos)
      out += c;
    else
      out += {'%', kDigits[byte >> 4], kDigits[byte & 15]};
  }
  return out;
}

std::string_view cut(std::string_view& rest, char separator) {
  const auto part = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(rest.size(), part.size() + 1));
  return part;
}

// The URL of a user's repository on a well-known host; what follows becomes the subdirectory.
std::string of_git_host(std::string_view text) {
  const auto host = cut(text, '/'), user = cut(text, '/'), repository = cut(text, '/');
  std::string out = "https://" + std::string(host) + "/" + std::string(user) + "/" + std::string(repository);
  if (!out.ends_with(".git")) out += ".git";
  return text.empty() ? out : out + "//" + std::string(text.starts_with('/') ? text.substr(1) : text);
}

// bucket.s3-region.amazonaws.com/key is s3-region.amazonaws.com/bucket/key.
std::string of_s3_host(std::string_view text) {
  const auto host = cut(text, '/');
  const auto at = host.rfind(".s3");
  if (at == std::string_view::npos || !host.ends_with(".amazonaws.com"))
    return "https://" + std::string(host) + "/" + std::string(text);
  return "https://" + std::string(host.substr(at + 1)) + "/" + std::string(host.substr(0, at)) + "/" +
         std::string(text);
}

// The getter and URL of a source without a scheme, recognized by its form.
struct Detected {
  Getter getter;
  std::string url;
};
std::optional<Detected> detect(std::string_view text) {
  if (text.starts_with('/')) return Detected{Getter::file, std::string(text)};
  const auto path = text.substr(0, text.find('?'));
  const auto query = std::string(text.substr(path.size()));
  for (const std::string_view host : {"github.com/", "gitlab.com/", "bitbucket.org/"})
    if (path.starts_with(host) && std::count(path.begin(), path.end(), '/') >= 2)
      return Detected{Getter::git, of_git_host(path) + query};
  const auto at = path.find('@'), colon = path.find(':');
  if (at != std::string_view::npos && colon != std::string_view::npos && at < colon &&
      path.substr(0, colon).find('/') == std::string_view::npos)
    return Detected{Getter::git, "ssh://" + std::string(path.substr(0, colon)) + "/" +
                                     std::string(path.substr(colon + 1)) + query};
  if (path.substr(0, path.find('/')).ends_with(".amazonaws.com") && path.find('/') != std::string_view::npos)
    return Detected{Getter::s3, of_s3_host(path) + query};
  return std::nullopt;
}

// A "//" after the host separates what to download from the subdirectory to use.
void split_subdir(ArtifactSource& source) {
  const auto scheme = source.url.find("://");
  const auto from = scheme == std::string::npos ? 1 : scheme + 3;
  const auto at = source.url.find("//", from);
  if (at == std::string::npos) return;
  source.subdir = source.url.substr(at + 2);
  source.url.resize(at);
  while (source.subdir.ends_with('/')) source.subdir.pop_back();
}

// Job files have paths as people write them. S3 signs a key with all but letters, digits and -._~/ escaped;
// other servers only need blanks and bytes beyond ASCII escaped.
void escape_path(ArtifactSource& source) {
  const auto scheme = source.url.find("://");
  const auto begin = scheme == std::string::npos ? scheme : source.url.find('/', scheme + 3);
  if (begin == std::string::npos) return;
  const bool s3 = source.getter == Getter::s3;
  const auto path = s3 ? unescaped(source.url.substr(begin), false) : source.url.substr(begin);
  source.url.resize(begin);
  for (const char c : path) {
    const bool keep = c == '/' || (!s3 && c > ' ' && c < '\x7f');
    source.url += keep ? std::string(1, c) : escaped({&c, 1});
  }
}

bool is_outside(std::string_view path) {
  return ("/" + std::string(path) + "/").find("/../") != std::string::npos;
}

// No error quotes the source, which may have a login or a token.
Status check(const ArtifactSource& source) {
  if (is_outside(source.subdir)) return invalid("the source names a subdirectory outside the artifact");
  const bool is_path = source.url.starts_with('/');
  if (source.getter == Getter::file && !is_path) return invalid("the source is not an absolute path");
  if (source.getter != Getter::file && !is_path && source.url.find("://") == std::string::npos)
    return invalid("the source has no scheme such as https://");
  if (source.getter == Getter::http && !source.url.starts_with("http://") &&
      !source.url.starts_with("https://"))
    return invalid("the source is not an http or https URL");
  return Unit{};
}

}  // namespace

std::string ArtifactSource::option(const std::string& name) const {
  const auto found = options.find(name);
  return found == options.end() ? "" : found->second;
}

std::string ArtifactSource::file_name() const {
  if (const auto name = option("filename"); !name.empty()) return name;
  auto path = std::string_view(url).substr(0, url.find('?'));
  if (const auto scheme = path.find("://"); scheme != std::string_view::npos) {
    path.remove_prefix(scheme + 3);
    path.remove_prefix(std::min(path.find('/'), path.size()));
  }
  while (path.ends_with('/')) path.remove_suffix(1);
  return unescaped(path.substr(path.rfind('/') + 1), false);
}

Result<ArtifactSource> parse_artifact_source(std::string_view text,
                                             const std::map<std::string, std::string>& options) {
  ArtifactSource out;
  auto rest = text;
  std::optional<Getter> getter;
  if (const auto forced = rest.find("::");
      forced != std::string_view::npos &&
      rest.substr(0, forced).find_first_of(":/.") == std::string_view::npos) {
    getter = getter_of(rest.substr(0, forced));
    if (!getter)
      return invalid("artifacts cannot be fetched by " + quoted(rest.substr(0, forced)) +
                     "; the supported protocols are http, https, git, s3 and file");
    rest.remove_prefix(forced + 2);
  }
  out.url = rest;
  if (const auto scheme = rest.find("://"); scheme == std::string_view::npos) {
    if (const auto found = detect(rest)) {
      if (!getter) getter = found->getter;
      out.url = found->url;
    }
  } else if (!getter) {
    getter = getter_of(rest.substr(0, scheme));
  }
  if (!getter)
    return invalid("the source has no known protocol: begin with https://, git::, s3:: or an absolute path");
  out.getter = *getter;

  const auto question = out.url.find('?');
  auto query = question == std::string::npos ? std::string() : out.url.substr(question + 1);
  out.url.resize(std::min(question, out.url.size()));
  split_subdir(out);
  if (out.url.starts_with("s3://")) out.url = of_s3_host(std::string_view(out.url).substr(5));
  if (out.getter == Getter::http || out.getter == Getter::s3) escape_path(out);
  if (out.getter == Getter::file && out.url.starts_with("file://"))
    out.url = unescaped(std::string_view(out.url).substr(7), false);
  const auto own = own_options(out.getter);
  const auto is_own = [&](const std::string& name) {
    return own.find(" " + name + " ") != std::string_view::npos;
  };
  std::string left;
  const auto keep = [&](std::string_view pair) { left += (left.empty() ? "?" : "&") + std::string(pair); };
  for (std::string_view pairs = query; !pairs.empty();) {
    const auto pair = cut(pairs, '&');
    const auto name = unescaped(pair.substr(0, pair.find('=')));
    if (is_own(name))
      out.options[name] = unescaped(pair.substr(std::min(name.size() + 1, pair.size())));
    else if (!pair.empty())
      keep(pair);
  }
  for (const auto& [name, value] : options) {
    if (is_own(name))
      out.options[name] = value;
    else
      keep(escaped(name) + "=" + escaped(value));
  }
  if (out.getter != Getter::file) out.url += left;
  TRY(check(out));
  return out;
}

}  // namespace core::model
