#include "engine/comm/virtual_time/fiber.h"

#include <boost/context/protected_fixedsize_stack.hpp>
#include <map>
#include <memory>
#include <new>
#include <stdexcept>
#include <vector>

#if defined(__SANITIZE_ADDRESS__)
#include <sanitizer/asan_interface.h>

/// ASan's check for use after return crashes in Boost's frames at the bottom of a fiber.
extern "C" const char* __asan_default_options() {  // NOLINT(bugprone-reserved-identifier): ASan's name
    return "detect_stack_use_after_return=0";
}
#endif
#if defined(__SANITIZE_THREAD__)
#include <sanitizer/tsan_interface.h>
#endif

namespace rondo {

namespace {
thread_local int noSwitchSections = 0;

/// Allocates guarded stacks, and keeps them for the thread's next fibers. A prediction runs many short
/// simulations, which would otherwise spend most of their time mapping memory.
class ReusedStacks {
  public:
    explicit ReusedStacks(std::size_t bytes) : bytes_(bytes) {}

    boost::context::stack_context allocate() const {
        if (auto& stacks = unused().bySize[bytes_]; !stacks.empty()) {
            const boost::context::stack_context stack = stacks.back();
            stacks.pop_back();
            return stack;
        }
        try {
            return boost::context::protected_fixedsize_stack(bytes_).allocate();
        } catch (const std::bad_alloc&) {
            throw std::runtime_error(
                "Out of memory while allocating a rank's stack. Use fewer workers, or raise the limit with "
                "`ulimit -v`.");
        }
    }
    void deallocate(boost::context::stack_context& stack) const noexcept {
        try {
            unused().bySize[bytes_].push_back(stack);
        } catch (const std::bad_alloc&) {
            boost::context::protected_fixedsize_stack(bytes_).deallocate(stack);
        }
    }

  private:
    struct Unused {
        std::map<std::size_t, std::vector<boost::context::stack_context>> bySize;
        ~Unused() {
            for (auto& [bytes, stacks] : bySize)
                for (auto& stack : stacks) boost::context::protected_fixedsize_stack(bytes).deallocate(stack);
        }
    };
    static Unused& unused() {
        thread_local Unused stacks;
        return stacks;
    }

    std::size_t bytes_;
};

}  // namespace

NoSwitchSection::NoSwitchSection() {
    ++noSwitchSections;
}
NoSwitchSection::~NoSwitchSection() {
    --noSwitchSections;
}
bool NoSwitchSection::open() {
    return noSwitchSections > 0;
}

struct Fiber::Sanitizer {
#if defined(__SANITIZE_ADDRESS__)
    void* insideFake = nullptr;
    void* outsideFake = nullptr;
    const void* outsideStack = nullptr;
    std::size_t outsideSize = 0;
    const void* stack = nullptr;
    std::size_t size = 0;
    void entering() {
        __sanitizer_start_switch_fiber(&outsideFake, stack, size);
    }
    void entered() {
        __sanitizer_finish_switch_fiber(insideFake, &outsideStack, &outsideSize);
    }
    void leaving(bool forEver) {
        __sanitizer_start_switch_fiber(forEver ? nullptr : &insideFake, outsideStack, outsideSize);
    }
    void left() {
        __sanitizer_finish_switch_fiber(outsideFake, nullptr, nullptr);
    }
    void setStack(void* top, std::size_t bytes) {
        stack = static_cast<char*>(top) - bytes;
        size = bytes;
        // The memory may have been a stack before, with its frames still marked as poisoned.
        __asan_unpoison_memory_region(stack, size);
    }
#elif defined(__SANITIZE_THREAD__)
    void* inside = __tsan_create_fiber(0);
    void* outside = nullptr;
    ~Sanitizer() {
        __tsan_destroy_fiber(inside);
    }
    void entering() {
        outside = __tsan_get_current_fiber();
        __tsan_switch_to_fiber(inside, 0);
    }
    void entered() {}
    void leaving(bool) {
        __tsan_switch_to_fiber(outside, 0);
    }
    void left() {}
    void setStack(void*, std::size_t) {}
#else
    void entering() {}
    void entered() {}
    void leaving(bool) {}
    void left() {}
    void setStack(void*, std::size_t) {}
#endif
};

Fiber::Fiber(std::function<void()> body, std::size_t stackBytes) : sanitizer_(new Sanitizer) {
    ReusedStacks stacks(stackBytes);
    const boost::context::stack_context stack = stacks.allocate();
    sanitizer_->setStack(stack.sp, stack.size);
    context_ =
        boost::context::fiber(std::allocator_arg, boost::context::preallocated(stack.sp, stack.size, stack),
                              stacks, [this, body = std::move(body)](boost::context::fiber&& resumer) {
                                  resumer_ = std::move(resumer);
                                  sanitizer_->entered();
                                  body();
                                  finished_ = true;
                                  sanitizer_->leaving(true);
                                  return std::move(resumer_);
                              });
}

Fiber::~Fiber() {
    delete sanitizer_;
}

void Fiber::resume() {
    sanitizer_->entering();
    context_ = std::move(context_).resume();
    sanitizer_->left();
}

void Fiber::stop() {
    if (NoSwitchSection::open()) throw std::logic_error("a fiber was about to switch inside a LibTorch call");
    sanitizer_->leaving(false);
    resumer_ = std::move(resumer_).resume();
    sanitizer_->entered();
}

}  // namespace rondo
