// SPDX-License-Identifier: MPL-2.0
// An ordered set of shared immutable items with snapshots in constant time: a copy-on-write B+ tree. A node
// is copied before its first change after a snapshot, and changed in place from then on. Items contain their
// key; Order extracts it:
//   struct Order { using Key = ...; static Key key(const T&); static std::string_view head(const Key&); };
// Keys are compared with <=>. head() is the first component of a key, a text or a number; 8 bytes of it are
// stored beside the pointer, so that most comparisons do not read the item.
//
// One thread writes. A View may be read on any thread for as long as it lives: nodes that a view can
// reach belong to an older generation, and those are never written again.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/base/assert.h"

namespace core::model {

// The first 8 bytes, big-endian, so that numbers order as the texts do.
inline std::uint64_t text_head(std::string_view text) {
  static_assert(std::endian::native == std::endian::little);
  std::uint64_t head = 0;
  if (text.size() >= sizeof head) {
    std::memcpy(&head, text.data(), sizeof head);
    return __builtin_bswap64(head);
  }
  for (std::size_t i = 0; i < sizeof head; ++i)
    head = head << 8 | (i < text.size() ? static_cast<std::uint8_t>(text[i]) : 0);
  return head;
}

template <class T, class Order>
class CowSet {
  struct Node;

 public:
  using Item = std::shared_ptr<const T>;
  using Key = typename Order::Key;

  class View {
   public:
    using Item = typename CowSet::Item;
    using Key = typename CowSet::Key;

    // Null if the set has no such item.
    Item find(const Key& key) const;
    // Calls visit(item) in order from the first item not below `from`, as long as it returns true.
    template <class Visit>
    void scan(const Key& from, Visit&& visit) const {
      scan_entries(from, [&](std::uint64_t, const Item& item) { return visit(item); });
    }
    // The same with visit(head, item).
    template <class Visit>
    void scan_entries(const Key& from, Visit&& visit) const {
      if (root_) scan_node(*root_, &from, visit);
    }
    template <class Visit>
    void each(Visit&& visit) const {
      const auto all = [&](std::uint64_t, const Item& item) {
        visit(item);
        return true;
      };
      if (root_) scan_node(*root_, nullptr, all);
    }
    std::size_t size() const { return size_; }
    // Snapshots that return the same pointer have the same items.
    std::shared_ptr<const void> identity() const { return root_; }

   private:
    friend CowSet;
    std::shared_ptr<Node> root_;
    std::size_t size_ = 0;
  };

  CowSet() = default;
  CowSet(const CowSet&) = delete;
  CowSet& operator=(const CowSet&) = delete;

  // Adds the item, or replaces the one with the same key and returns that.
  Item put(Item item);
  // How a set stores an item: the head of its key, and the pointer.
  struct Entry {
    std::uint64_t head;
    Item item;
    const T& first() const { return *item; }
  };
  static std::uint64_t head_of(const Key& key);
  // Builds the tree from all entries, without comparisons. REQUIRES: the set is empty; the entries are in
  // order, and no two have the same key.
  void fill(std::vector<Entry> entries);
  // False if the set had no such item.
  bool erase(const Key& key);
  // The current contents; later changes do not affect the view.
  View snapshot() {
    ++generation_;
    return view_;
  }
  // The live contents, for the writing thread only.
  const View& now() const { return view_; }

 private:
  // Nodes are small because copying one increments the reference count of each of its items or children,
  // which are spread over memory.
  static constexpr std::size_t kItems = 16;
  static constexpr std::size_t kChildren = 16;

  struct Child {
    std::uint64_t head;
    const T* smallest;  // the first item of the subtree, which owns it: the two change together
    std::shared_ptr<Node> node;
    const T& first() const { return *smallest; }
  };
  struct Node {
    explicit Node(std::uint64_t made_in) : generation(made_in) {}
    Node(const Node&) = delete;
    ~Node() { prefetch_counts(); }
    // Each atomic change of a reference count waits for its cache miss, so ask for all counts at once.
    // make_shared puts them just before the object.
    void prefetch_counts() const {
      const auto prefetch = [](const void* object) {
        __builtin_prefetch(static_cast<const char*>(object) - 1, 1);
      };
      for (const auto& entry : items) prefetch(entry.item.get());
      for (const auto& child : children) prefetch(child.node.get());
    }

    std::uint64_t generation;
    std::vector<Entry> items;     // of a leaf
    std::vector<Child> children;  // of an inner node
    bool leaf() const { return children.empty(); }
    bool empty() const { return items.empty() && children.empty(); }
    bool sparse() const { return leaf() ? items.size() < kItems / 4 : children.size() < kChildren / 4; }
  };
  using NodePtr = std::shared_ptr<Node>;

  template <class Slot>
  static std::size_t lower_bound(const std::vector<Slot>& slots, std::uint64_t head, const Key& key);
  template <class Slot>
  static bool matches(const std::vector<Slot>& slots, std::size_t i, std::uint64_t head, const Key& key);
  static std::size_t child_for(const Node& node, std::uint64_t head, const Key& key);
  template <class Visit>
  static bool scan_node(const Node& node, const Key* from, Visit&& visit);
  static Child child_of(NodePtr node);

  void own(NodePtr& node);
  NodePtr put_below(NodePtr& node, Entry& entry, const Key& key);
  NodePtr put_in_leaf(Node& leaf, Entry& entry, const Key& key);
  template <class Slot>
  NodePtr split(std::vector<Slot>& slots, std::vector<Slot> Node::*member, std::size_t limit, bool appended);
  void erase_below(NodePtr& node, std::uint64_t head, const Key& key);
  void mend(Node& parent, std::size_t i);

  View view_;
  std::uint64_t generation_ = 0;
};

// ---- reading ---------------------------------------------------------------------------------

template <class T, class Order>
std::uint64_t CowSet<T, Order>::head_of(const Key& key) {
  if constexpr (std::is_same_v<decltype(Order::head(key)), std::uint64_t>)
    return Order::head(key);
  else
    return text_head(Order::head(key));
}

template <class T, class Order>
template <class Slot>
std::size_t CowSet<T, Order>::lower_bound(const std::vector<Slot>& slots, std::uint64_t head,
                                          const Key& key) {
  // Counting reads all cache lines of the node at once; a binary search would wait for one after the other.
  auto first = slots.begin(), last = first;
  for (const auto& slot : slots) {
    first += slot.head < head;
    last += slot.head <= head;
  }
  const auto below = [&](const Slot& slot) { return Order::key(slot.first()) < key; };
  return static_cast<std::size_t>(std::partition_point(first, last, below) - slots.begin());
}

template <class T, class Order>
template <class Slot>
bool CowSet<T, Order>::matches(const std::vector<Slot>& slots, std::size_t i, std::uint64_t head,
                               const Key& key) {
  return i < slots.size() && slots[i].head == head && Order::key(slots[i].first()) == key;
}

// The last child whose first item is not above the key; the first child when all are above.
template <class T, class Order>
std::size_t CowSet<T, Order>::child_for(const Node& node, std::uint64_t head, const Key& key) {
  const auto i = lower_bound(node.children, head, key);
  if (i == 0 || matches(node.children, i, head, key)) return i;
  return i - 1;
}

template <class T, class Order>
typename CowSet<T, Order>::Item CowSet<T, Order>::View::find(const Key& key) const {
  const auto head = head_of(key);
  const Node* node = root_.get();
  while (node && !node->leaf()) node = node->children[child_for(*node, head, key)].node.get();
  if (!node) return nullptr;
  const auto i = lower_bound(node->items, head, key);
  return matches(node->items, i, head, key) ? node->items[i].item : nullptr;
}

template <class T, class Order>
template <class Visit>
bool CowSet<T, Order>::scan_node(const Node& node, const Key* from, Visit&& visit) {
  const auto head = from ? head_of(*from) : 0;
  if (node.leaf()) {
    const auto first = from ? lower_bound(node.items, head, *from) : 0;
    // Items are spread over memory: ask for all of them at once, not for each when its turn comes.
    for (auto i = first; i < node.items.size(); ++i) __builtin_prefetch(node.items[i].item.get());
    for (auto i = first; i < node.items.size(); ++i)
      if (!visit(node.items[i].head, node.items[i].item)) return false;
    return true;
  }
  auto i = from ? child_for(node, head, *from) : 0;
  if (!scan_node(*node.children[i].node, from, visit)) return false;
  while (++i < node.children.size())
    if (!scan_node(*node.children[i].node, nullptr, visit)) return false;
  return true;
}

// ---- writing ---------------------------------------------------------------------------------

// A view may refer to a node of an older generation: copy it, and write to the copy.
template <class T, class Order>
void CowSet<T, Order>::own(NodePtr& node) {
  if (node->generation == generation_) return;
  auto copy = std::make_shared<Node>(generation_);
  node->prefetch_counts();
  const auto with_room = [](const auto& from, auto& to) {
    to.reserve(from.size() + 1);
    to = from;
  };
  node->leaf() ? with_room(node->items, copy->items) : with_room(node->children, copy->children);
  node = std::move(copy);
}

// REQUIRES: not empty.
template <class T, class Order>
typename CowSet<T, Order>::Child CowSet<T, Order>::child_of(NodePtr node) {
  if (node->leaf()) return {node->items.front().head, node->items.front().item.get(), std::move(node)};
  return {node->children.front().head, node->children.front().smallest, std::move(node)};
}

template <class T, class Order>
typename CowSet<T, Order>::Item CowSet<T, Order>::put(Item item) {
  ASSERT(item != nullptr);
  const auto key = Order::key(*item);
  Entry entry{head_of(key), std::move(item)};
  auto& root = view_.root_;
  if (!root) root = std::make_shared<Node>(generation_);
  auto right = put_below(root, entry, key);
  if (!right) return std::move(entry.item);
  auto above = std::make_shared<Node>(generation_);
  above->children.push_back(child_of(std::move(root)));
  above->children.push_back(child_of(std::move(right)));
  root = std::move(above);
  return nullptr;
}

// Builds the leaves first, then level by level; all nodes are full, except for the last of each level.
template <class T, class Order>
void CowSet<T, Order>::fill(std::vector<Entry> entries) {
  ASSERT(view_.root_ == nullptr);
  view_.size_ = entries.size();
  std::vector<Child> level;
  std::uint64_t last = 0;
  for (std::size_t at = 0; at < entries.size();) {
    const auto end = std::min(entries.size(), at + kItems);
    auto leaf = std::make_shared<Node>(generation_);
    leaf->items.reserve(end - at);
    for (; at < end; ++at) {
      ASSERT(last <= entries[at].head);
      last = entries[at].head;
      leaf->items.push_back(std::move(entries[at]));
    }
    level.push_back(child_of(std::move(leaf)));
  }
  while (level.size() > 1) {
    std::vector<Child> above;
    for (std::size_t at = 0; at < level.size(); at += kChildren) {
      const auto begin = level.begin() + static_cast<std::ptrdiff_t>(at);
      const auto end = level.begin() + static_cast<std::ptrdiff_t>(std::min(level.size(), at + kChildren));
      auto node = std::make_shared<Node>(generation_);
      node->children.assign(std::make_move_iterator(begin), std::make_move_iterator(end));
      above.push_back(child_of(std::move(node)));
    }
    level = std::move(above);
  }
  if (!level.empty()) view_.root_ = std::move(level.front().node);
}

// Returns the right half when the node had to be split. Leaves the replaced item in `entry`, or null.
template <class T, class Order>
typename CowSet<T, Order>::NodePtr CowSet<T, Order>::put_below(NodePtr& node, Entry& entry, const Key& key) {
  own(node);
  if (node->leaf()) return put_in_leaf(*node, entry, key);
  auto& children = node->children;
  const auto i = child_for(*node, entry.head, key);
  auto right = put_below(children[i].node, entry, key);
  children[i] = child_of(std::move(children[i].node));
  if (!right) return nullptr;
  const bool appended = i + 1 == children.size();
  children.insert(children.begin() + static_cast<std::ptrdiff_t>(i + 1), child_of(std::move(right)));
  return split(children, &Node::children, kChildren, appended);
}

template <class T, class Order>
typename CowSet<T, Order>::NodePtr CowSet<T, Order>::put_in_leaf(Node& leaf, Entry& entry, const Key& key) {
  auto& items = leaf.items;
  const auto i = lower_bound(items, entry.head, key);
  if (matches(items, i, entry.head, key)) {
    items[i].item.swap(entry.item);
    return nullptr;
  }
  const bool appended = i == items.size();
  if (items.size() == items.capacity()) items.reserve(std::min(2 * items.size(), kItems) + 1);
  items.insert(items.begin() + static_cast<std::ptrdiff_t>(i), std::move(entry));
  ++view_.size_;
  return split(items, &Node::items, kItems, appended);
}

// Splits at the end if items arrive in order, which leaves full nodes behind; else in the middle.
template <class T, class Order>
template <class Slot>
typename CowSet<T, Order>::NodePtr CowSet<T, Order>::split(std::vector<Slot>& slots,
                                                           std::vector<Slot> Node::*member, std::size_t limit,
                                                           bool appended) {
  if (slots.size() <= limit) return nullptr;
  const auto keep = slots.begin() + static_cast<std::ptrdiff_t>(appended ? limit : slots.size() / 2);
  auto right = std::make_shared<Node>(generation_);
  ((*right).*member).assign(std::make_move_iterator(keep), std::make_move_iterator(slots.end()));
  slots.erase(keep, slots.end());
  return right;
}

template <class T, class Order>
bool CowSet<T, Order>::erase(const Key& key) {
  auto& root = view_.root_;
  // Search first: if the item is missing, no path is copied.
  const auto kept = view_.find(key);  // also keeps alive what `key` may refer to
  if (!kept) return false;
  erase_below(root, head_of(key), key);
  --view_.size_;
  if (root->empty()) root = nullptr;
  while (root && root->children.size() == 1) {
    auto only = root->children.front().node;
    root = std::move(only);
  }
  return true;
}

template <class T, class Order>
void CowSet<T, Order>::erase_below(NodePtr& node, std::uint64_t head, const Key& key) {
  own(node);
  if (node->leaf()) {
    const auto i = lower_bound(node->items, head, key);
    ASSERT(matches(node->items, i, head, key));
    node->items.erase(node->items.begin() + static_cast<std::ptrdiff_t>(i));
    return;
  }
  const auto i = child_for(*node, head, key);
  auto& child = node->children[i];
  erase_below(child.node, head, key);
  if (!child.node->empty()) child = child_of(std::move(child.node));
  if (child.node->sparse()) mend(*node, i);
}

// Called when the child has few entries: removes it if it is empty, else merges it with a neighbour if both
// fit into one node.
template <class T, class Order>
void CowSet<T, Order>::mend(Node& parent, std::size_t i) {
  auto& children = parent.children;
  const auto drop = [&](std::size_t at) {
    children.erase(children.begin() + static_cast<std::ptrdiff_t>(at));
  };
  if (children[i].node->empty()) return drop(i);
  if (children.size() == 1) return;
  const auto left = i + 1 < children.size() ? i : i - 1;
  const auto& from = *children[left + 1].node;
  const auto join = [](auto& to, const auto& more) { to.insert(to.end(), more.begin(), more.end()); };
  const auto& into = *children[left].node;
  if (into.items.size() + from.items.size() > kItems ||
      into.children.size() + from.children.size() > kChildren)
    return;
  own(children[left].node);
  join(children[left].node->items, from.items);
  join(children[left].node->children, from.children);
  drop(left + 1);
}

}  // namespace core::model
