import torch
import torch.distributed as dist


def backward(model, loss):
    """Divides the loss by N, sums the gradients, and waits for futures."""
    parameters, gradients, futures = list(model.parameters()), {}, []

    def on_gradient(index, gradient):
        gradients[index] = gradient
        if index % 2 == 0:
            flat = torch.cat([gradients[index].flatten(), gradients[index + 1].flatten()])
            futures.append(dist.all_reduce(flat, async_op=True).get_future())

    for index, parameter in enumerate(parameters):
        parameter.register_hook(lambda gradient, index=index: on_gradient(index, gradient))
    (loss / dist.get_world_size()).backward()
    totals = torch.cat([future.wait()[0] for future in reversed(futures)])
    for parameter, total in zip(parameters, totals.chunk(len(parameters))):
        parameter.grad.copy_(total.view_as(parameter))
