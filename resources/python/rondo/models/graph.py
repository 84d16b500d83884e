"""Traces a module with torch.fx, and turns the graph into a chain of layers with residual blocks."""
from __future__ import annotations

import contextlib
import copy
import itertools
import operator
import os
import traceback
from types import FrameType
from typing import Any, Callable, Iterable, NamedTuple

import torch
from torch import fx, nn

from .layers import LOG_SOFTMAX, MODULE_OF, Layer, NoLayerError, UnsupportedModelError, text_of

LIBRARIES = tuple(os.path.dirname(file) + os.sep for file in (torch.__file__, __file__))
RESHAPES = ("view", "reshape", "flatten", "squeeze", "unsqueeze")
MAX_QUESTIONS = 200


class InputError(UnsupportedModelError):
    """The module itself does not accept the example."""


def refusal(what: str, why: object) -> UnsupportedModelError:
    return UnsupportedModelError(f"Rondo cannot convert {what}: {why}. To run the code as it is, use rondo-cli launch.")


def user_line(frames: Iterable[tuple[FrameType, int]]) -> str:
    """The place of the first frame outside PyTorch; empty if there is none, as in a plain nn.Sequential."""
    for frame, line in frames:
        if not frame.f_code.co_filename.startswith((*LIBRARIES, "<frozen")):
            return f" at {os.path.basename(frame.f_code.co_filename)}:{line}"
    return ""


def line_of(error: BaseException) -> str:
    return user_line(reversed(list(traceback.walk_tb(error.__traceback__))))


class OpenQuestion(Exception):
    """The code needs the truth or the length of a traced value."""

    def __init__(self, node: fx.Node, ask: Callable[[Any], int]) -> None:
        super().__init__("its control flow depends on a tensor's values or on the batch size")
        self.node, self.ask = node, ask


class AskingProxy(fx.Proxy):  # type: ignore[misc]
    def __len__(self) -> int:
        tracer: LineTracer = self.tracer
        return tracer.answer(self.node, len)

    def __getattr__(self, name: str) -> AskingAttribute:
        return AskingAttribute(self, name)


class AskingAttribute(fx.proxy.Attribute, AskingProxy):  # type: ignore[misc]
    pass


class LineTracer(fx.Tracer):  # type: ignore[misc]
    """It takes the answers to the code's questions from a list, and stops at the first one that is still open."""

    def __init__(self, answers: list[int]) -> None:
        super().__init__()
        self.answers = iter(answers)

    def answer(self, node: fx.Node, ask: Callable[[Any], int]) -> int:
        known = next(self.answers, None)
        if known is None:
            raise OpenQuestion(node, ask)
        return known

    def proxy(self, node: fx.Node) -> AskingProxy:
        return AskingProxy(node, self)

    def to_bool(self, value: fx.Proxy) -> bool:
        return bool(self.answer(value.node, bool))

    def create_node(self, *args: Any, **kwargs: Any) -> fx.Node:
        node = super().create_node(*args, **kwargs)
        frames = itertools.takewhile(lambda entry: entry[0].f_code is not graph_of.__code__, traceback.walk_stack(None))
        node.meta["line"] = user_line(frames)
        return node


def asks_size(node: fx.Node) -> bool:
    return node.target in ("size", "dim", "ndimension", "numel", getattr)


def answer_from_shapes(question: OpenQuestion, model: nn.Module, example: torch.Tensor) -> int | None:
    """None unless the answer follows from shapes alone, and is the same for every batch size."""
    question.node.graph.output(question.node)
    module = fx.GraphModule(copy.deepcopy(model).eval(), question.node.graph)
    answers = set()
    for size in (1, 2, len(example), 2 * len(example) + 1):
        interpreter = fx.Interpreter(module, garbage_collect_values=False)
        answers.add(question.ask(interpreter.run(example[torch.arange(size) % len(example)])))

    def follows_from_shapes(node: fx.Node) -> bool:
        if isinstance(interpreter.env[node], torch.Tensor):
            return False
        return asks_size(node) or all(map(follows_from_shapes, node.all_input_nodes))

    return answers.pop() if len(answers) == 1 and follows_from_shapes(question.node) else None


def graph_of(model: nn.Module, example: torch.Tensor) -> fx.Graph:
    """Nothing can be computed during a trace, so it begins again after each test such as `if x.dim() == 1`."""
    answers: list[int] = []
    while True:
        try:
            return LineTracer(answers).trace(model)
        except OpenQuestion as question:
            answer = answer_from_shapes(question, model, example) if len(answers) < MAX_QUESTIONS else None
            if answer is None:
                raise
            answers.append(answer)


def set_mode(model: nn.Module, training: bool, evaluating: list[nn.Module]) -> None:
    model.train(training)
    for part in evaluating:
        part.eval()


class Traced(NamedTuple):
    layers: list[Layer]  # their sources are paths in `model`
    model: nn.Module  # a copy of the module in an nn.Sequential
    example: torch.Tensor
    input_shape: torch.Size  # of the example when it reaches the first layer
    evaluating: list[nn.Module]  # frozen parts that the user has put in evaluation mode

    def set_mode(self, training: bool) -> None:
        set_mode(self.model, training, self.evaluating)

    def up_to_logits(self) -> list[Layer]:
        """Without a final log_softmax, or the sigmoid of a single output. The loss includes these."""
        last = [layer.text for layer in self.layers[-1:]]
        is_binary = last == ["sigmoid"] and len(self.layers) > 1 and self.layers[-2].has_one_output()
        return self.layers[:-1] if is_binary or last == [LOG_SOFTMAX] else self.layers


class Graph:
    """A model's operations in training or evaluation mode, with their results for an example."""

    def __init__(self, model: nn.Module, example: torch.Tensor, training: bool, evaluating: list[nn.Module]) -> None:
        set_mode(model, training, evaluating)
        self.model, self.training, self.input_shape = model, training, example.shape
        self.idle = {part for part in model.modules() if not part.training}
        try:
            graph = graph_of(model, example)
            interpreter = fx.Interpreter(fx.GraphModule(model.eval(), graph), garbage_collect_values=False)
            interpreter.run(example.clone())
        except Exception as error:
            raise refusal("the code" + line_of(error), f"torch.fx cannot trace it ({str(error).splitlines()[0]})") from error
        self.nodes, self.values = list(graph.nodes), interpreter.env
        self.own_layers: dict[fx.Node, list[Layer]] = {}
        for node in filter(self.is_operation, self.nodes[1:-1]):
            self.own_layers[node] = self.layers_at(node)

    def is_tensor(self, node: object) -> bool:
        return isinstance(node, fx.Node) and isinstance(self.values[node], torch.Tensor)

    def is_operation(self, node: fx.Node) -> bool:
        """False for arithmetic on sizes, and for a bare parameter, whose user is refused instead."""
        return node.op != "get_attr" and (self.is_tensor(node) or (bool(self.inputs(node)) and not asks_size(node)))

    def inputs(self, node: fx.Node) -> list[fx.Node]:
        return [one for one in node.all_input_nodes if self.is_tensor(one)]

    def place(self, node: fx.Node) -> str:
        name = str(getattr(node.target, "__name__", node.target))
        if node.op == "call_module":
            name = f"{type(self.model.get_submodule(name)).__name__} ({name.partition('.')[2] or 'the model'})"
        return name + str(node.meta["line"])

    def layers_at(self, node: fx.Node) -> list[Layer]:
        try:
            texts = self.texts_at(node)
        except (NoLayerError, TypeError) as why:
            raise refusal(self.place(node), why) from None
        has_weights = node.op == "call_module" and self.model.get_submodule(str(node.target)).state_dict()
        return [Layer(text, self.place(node), str(node.target) if has_weights else None) for text in texts if text]

    def texts_at(self, node: fx.Node) -> list[str]:
        inputs = self.inputs(node)
        if any(one.op == "get_attr" for one in inputs):
            raise NoLayerError("it uses a parameter or constant outside a standard layer")
        if node.op != "call_module" and node.target in (operator.add, torch.add, "add") and len(inputs) == 2 and not node.kwargs:
            if self.values[inputs[0]].shape != self.values[inputs[1]].shape:
                raise NoLayerError("a residual connection must add equal shapes")
            return ["add"]
        if len(inputs) != 1 or node.args[:1] != (inputs[0],) or not self.is_tensor(node):
            raise NoLayerError("Rondo has no such layer")
        before, after = self.values[inputs[0]], self.values[node]
        arguments: Any = fx.node.map_arg((node.args[1:], dict(node.kwargs)), self.values.__getitem__)
        name = str(getattr(node.target, "__name__", node.target))
        module = self.model.get_submodule(name) if node.op == "call_module" else None
        if after.dtype != torch.float32 and after.dtype != before.dtype:
            raise NoLayerError("Rondo computes in float32")
        keeps_all = name == "getitem" and after.numel() == before.numel()
        if type(module) in (nn.Flatten, nn.Unflatten) or (module is None and (name in RESHAPES or keeps_all)):
            return self.reshape(before.shape, after.shape)
        if module is None and name == "mean" and before.dim() == 4:
            axes = arguments[0][0] if arguments[0] else arguments[1].get("dim")
            if isinstance(axes, (tuple, list)) and {axis % 4 for axis in axes} == {2, 3}:
                return ["adaptive avgpool 1", "flatten" if after.dim() == 2 else ""]
        if module is None and name.rstrip("_") not in MODULE_OF:
            raise NoLayerError("Rondo has no such layer")
        layer = MODULE_OF[name.rstrip("_")](*arguments[0], **arguments[1]) if module is None else module
        text = text_of(layer, before.dim())
        if module in self.idle and text.startswith("dropout"):
            return []
        if module is None and text.startswith("dropout") and not self.training:
            raise NoLayerError("it also drops values in evaluation; pass training=self.training")
        in_place = getattr(layer, "inplace", False) or (module is None and name.endswith("_"))
        if in_place and sum(map(self.is_tensor, inputs[0].users)) > 1:
            raise NoLayerError("it changes a tensor in place that is used again")
        return [text]

    def reshape(self, before: torch.Size, after: torch.Size) -> list[str]:
        if after == before:
            return []
        if after[:1] == before[:1] and len(after) == 4 != len(before) and not any(self.own_layers.values()):
            self.input_shape = after  # Rondo's images have this shape already.
            return []
        only_ones = [size for size in before if size > 1] == [size for size in after if size > 1] and len(before) != len(after)
        if after[:1] != before[:1] or not (len(after) == 2 or only_ones):
            raise NoLayerError("a change of shape can only flatten each sample")
        return ["flatten"] if len(before) > 2 else []

    def ancestors(self, node: fx.Node) -> list[fx.Node]:
        chain = [node]
        while chain[-1].op != "placeholder":
            chain.append(self.inputs(chain[-1])[0])
        return chain

    def take(self, start: fx.Node, node: fx.Node, in_block: bool = False) -> list[Layer]:
        """Removes and returns the layers after `start`, up to `node`."""
        layers: list[Layer] = []
        while node is not start:
            inputs = self.inputs(node)
            if in_block and len(inputs) == 2:
                raise refusal(self.place(node), "residual connections cannot be nested or overlap")
            layers[:0] = self.own_layers.pop(node)
            node = inputs[0]
            if len(inputs) == 2:
                node = next(filter(set(self.ancestors(inputs[1])).__contains__, self.ancestors(node)))
                branch, shortcut = sorted((self.take(node, end, in_block=True) for end in inputs), key=len, reverse=True)
                if not any(layer.source for layer in branch + shortcut):
                    raise refusal(layers[0].place, "a residual block needs a layer with weights")
                layers[:0] = [Layer("branch"), *branch, *([Layer("shortcut"), *shortcut] if shortcut else [])]
        return layers

    def layers(self) -> list[Layer]:
        if not self.is_tensor(self.nodes[-1].args[0]):
            raise refusal("the model's output", "it must be one tensor of logits")
        layers = self.take(self.nodes[0], self.nodes[-1].args[0])
        for unused in self.own_layers:
            raise refusal(self.place(unused), "the output does not use its result")
        return layers


def check_classifier(layers: list[Layer]) -> None:
    if not layers or not layers[-1].text.startswith("linear"):
        raise refusal(layers[-1].place if layers else "this model", "the model must end with a linear layer that gives the logits")
    used = set()
    for layer in layers:
        if layer.text == LOG_SOFTMAX:
            raise refusal(layer.place, "it can only be the last operation")
        if layer.source and layer.source in used:
            raise refusal(layer.place, "its weights are used twice")
        used.add(layer.source)


def check_modules(module: nn.Module) -> None:
    """Tracing sees neither hooks nor tied weights."""
    seen: set[int] = set()
    for name, part in module.named_modules():
        place = f"{type(part).__name__} ({name or 'the model'})"
        if part._forward_hooks or part._forward_pre_hooks or part._backward_hooks:
            raise refusal(place, "it has a hook, as with weight_norm, pruning, or a lazy layer before its first call")
        if isinstance(part, (nn.DataParallel, nn.parallel.DistributedDataParallel, torch.jit.ScriptModule)):
            raise refusal(place, "pass the plain nn.Module that it was made from")
        own = set(map(id, part.parameters(recurse=False)))
        if own & seen:
            raise refusal(place, "its weights are tied to another layer's")
        seen |= own


def is_frozen(part: nn.Module) -> bool:
    return {parameter.requires_grad for parameter in part.parameters()} == {False}


def trace(module: nn.Module, example: torch.Tensor) -> Traced:
    if not isinstance(module, nn.Module) or not isinstance(example, torch.Tensor):
        raise TypeError(f"expected an nn.Module and a tensor, not {type(module).__name__} and {type(example).__name__}")
    check_modules(module)
    # Inside a container, forward() keeps the defaults of further arguments, and a bare layer stays a layer.
    model = nn.Sequential(copy.deepcopy(module)).cpu().float()
    evaluating = [part for part in model.modules() if not part.training and is_frozen(part)]
    model.eval()
    example = example.cpu().float() if example.is_floating_point() else example.cpu()
    with torch.no_grad(), torch.random.fork_rng(devices=[]):
        try:
            model(example.clone())
        except Exception as error:
            raise InputError(f"The model fails{line_of(error)} on a batch of shape {tuple(example.shape)}: {error}") from error
        # With one sample, squeezing away the batch would look like flattening.
        if len(example) == 1:
            with contextlib.suppress(RuntimeError):
                model(torch.cat([example] * 2))
                example = torch.cat([example] * 2)
        evaluated = Graph(model, example, False, evaluating)
        in_evaluation, layers = evaluated.layers(), Graph(model, example, True, evaluating).layers()
    if len(evaluated.input_shape) not in (2, 4) and layers and layers[0].text != "flatten":
        raise refusal(f"an input of shape {tuple(example.shape)}", "it must be (batch, features) or (batch, channels, height, width)")
    lasting = ([layer for layer in some if not layer.text.startswith("dropout")] for some in (layers, in_evaluation))
    for one, other in itertools.zip_longest(*lasting, fillvalue=Layer("")):
        if (one.text, one.source) != (other.text, other.source):
            raise refusal(one.place or other.place, "only dropout and batch normalisation may differ between training and evaluation")
    traced = Traced(layers, model, example, evaluated.input_shape, evaluating)
    check_classifier(traced.up_to_logits())
    return traced
