// The manual's report reference is generated from the descriptions below, which are checked against the keys
// that the code writes. RONDO_UPDATE_REFERENCES=1 rewrites the page.

#include <QFile>
#include <QTest>
#include <map>
#include <string>
#include <vector>

#include "engine/results/simulated_class.h"
#include "engine/results/verdict.h"
#include "tests/support/places.h"
#include "tests/support/samples/full_report.h"
#include "tests/support/test_main.h"

namespace tst_report_reference {

using namespace rondo;

namespace {

constexpr const char* kIntroduction = R"(# Report reference

`rondo-cli run --report FILE` writes the report of a run as one JSON object, and `--json` prints it. A recording ends with the same report, without the cells of a private table.
Keys are never renamed and never change their meaning, but later versions may add new ones.

A number that is NaN or infinite, such as the loss of a diverged run, is written as null. The last column of each table lists the other cases
in which a key is null or absent. `[]` stands for any entry of a list. A run that is refused before it starts may report only `status` and `error`.
The reports of [scripts](pytorch-scripts.md#the-report) and [profiler traces](profiler-traces.md#the-report) leave out what was not measured, and have further keys.

This page is generated from the code. To update it, run `tst_report_reference` with `RONDO_UPDATE_REFERENCES=1`.
)";

struct Key {
    std::string path, type, unit, meaning, missing = {};
};
struct Section {
    std::string title, introduction;
    std::vector<Key> keys;
};

std::vector<Section> sections() {
    return {
        {"The run",
         "These keys describe how the run ended and what it achieved.",
         {
             {"status", "string", "",
              "`finished` if the run reached a stop condition, `stopped` if it ended before that, or "
              "`failed`."},
             {"error", "string", "", "Why the run failed or was stopped.",
              "absent if there is no reason to give"},
             {"rondo_version", "string", "", "The version of Rondo that wrote the report.",
              "absent before 0.9"},
             {"spec", "object", "",
              "All [settings](reference-settings.md) of the run, including defaults, under their released "
              "names."},
             {"steps", "integer", "",
              "Steps that each worker completed. A federated run counts its rounds, and a serving run its "
              "batches."},
             {"rounds", "integer", "",
              "Communication rounds: `steps` times the algorithm's synchronisations per step. With local "
              "SGD, the synchronisations that took place."},
             {"test_accuracy", "number", "0 to 1",
              "Accuracy on the test set at the last evaluation. In a serving run, the accuracy of the "
              "responses.",
              "null if nothing was evaluated, and in regression"},
             {"test_rmse", "number", "", "Root mean squared error on the test set, in the label's units.",
              "only in regression"},
             {"test_r2", "number", "up to 1",
              "R²: 1 minus the test set's mean squared error divided by the variance of its labels.",
              "only in regression; null if those labels are all equal"},
             {"exact_test_loss", "number", "", "The `test_loss` of the exact least-squares solution.",
              "only for a linear regression on up to 500 features and five million values that are not "
              "private"},
             {"test_loss", "number", "", "Mean loss on the test set at the last evaluation.",
              "null if nothing was evaluated"},
             {"train_loss", "number", "",
              "Mean loss on the global batch of the last step, before its update.",
              "null if no loss was computed, or if secure mode withholds it"},
             {"macro_precision", "number", "0 to 1", "The unweighted mean of the classes' precision.",
              "absent without `class_scores`"},
             {"macro_recall", "number", "0 to 1", "The unweighted mean of the classes' recall.",
              "absent without `class_scores`"},
             {"macro_f1", "number", "0 to 1",
              "The unweighted mean of the classes' F1 scores, as scikit-learn computes it with "
              "`average=\"macro\"`.",
              "absent without `class_scores`"},
             {"auc", "number", "0 to 1",
              "The area under the ROC curve on the test set, at the last evaluation.",
              "only if the data has two classes, and the test set has both"},
             {"jackknife_score", "list of numbers", "",
              "The final accuracy or R², each time without another of up to 20 parts of the test set.",
              "only with test files or the latest samples"},
             {"jackknife_loss", "list of numbers", "", "The same for the test loss.",
              "only with test files or the latest samples"},
             {"jackknife_macro_f1", "list of numbers", "", "The same for the macro F1.",
              "only with test files or the latest samples, and classes"},
             {"jackknife_auc", "list of numbers", "", "The same for the AUC.",
              "only with test files or the latest samples, and two classes"},
             {"class_scores", "list of objects", "", "One entry for each class, at the last evaluation.",
              "absent for sequences, serving runs and shape-only models"},
             {"class_scores[].name", "string", "", "The class's name in the data, or else its number."},
             {"class_scores[].test_samples", "integer", "", "The test samples that have this label."},
             {"class_scores[].predicted", "integer", "",
              "The test samples that are predicted as this class."},
             {"class_scores[].correct", "integer", "",
              "The test samples of this class that are predicted correctly."},
             {"class_scores[].precision", "number", "0 to 1",
              "`correct` divided by `predicted`, or 0 if the class is never predicted.",
              "null if the class is neither in the test set nor predicted"},
             {"class_scores[].recall", "number", "0 to 1",
              "`correct` divided by `test_samples`, or 0 without any.", "null if `precision` is"},
             {"class_scores[].f1", "number", "0 to 1", "The harmonic mean of precision and recall.",
              "null if `precision` is"},
             {"seconds", "number", "s",
              "Time from the start of the first step to the end of the last, without start-up and "
              "evaluation. It is simulated time if `run_on` is `simulated`."},
             {"wall_seconds", "number", "s", "Wall-clock time of the whole run."},
             {"slowest_step_seconds", "number", "s",
              "The longest time that a worker took from the end of one step to the end of its next. It shows "
              "a passing fault, which the mean hides.",
              "only in a simulated run, unless it resumes a checkpoint without this figure"},
             {"samples_per_second", "number", "1/s",
              "Throughput of all workers together. It is 0 if no step was timed, or if secure mode withholds "
              "it."},
             {"device", "string", "",
              "`cpu` or `cuda`: where the workers computed. In a class, `cuda` applies to the machines that "
              "have a GPU.",
              "absent for a script or trace"},
             {"gpu", "string", "", "The product names of the GPUs.", "only with `cuda`"},
             {"libtorch", "string", "",
              "The version of LibTorch that trained the model. In a class, it is the host's.",
              "absent in a report that no trainer has made"},
             {"parameters", "integer", "", "The number of parameters in the model."},
             {"weights_sha256", "string", "",
              "SHA-256 of the final weights, taken as little-endian float32 values in order.",
              "null if the run has no final weights"},
             {"weights_l2", "number", "", "L2 norm of the final weights.",
              "null if the run has no final weights"},
             {"update_l2", "number", "", "L2 distance between the final and the initial weights.",
              "null if the run has no final weights"},
             {"notices", "list of strings", "",
              "The run's warnings as sentences, including everything that a resume, a branch or a recovery "
              "changed or lost.",
              "absent in reports of earlier versions"},
             {"events_dropped", "integer", "",
              "Events that were dropped because a viewer or the recorder could not keep up. The report's "
              "metrics do not depend on them."},
         }},
        {"History",
         "The history has one entry for each evaluation, including the final one. In a recording, a history "
         "of more than 2,000 entries is thinned evenly.",
         {
             {"history", "list of objects", "", "The evaluations, in order."},
             {"history[].step", "integer", "", "Steps completed before the evaluation."},
             {"history[].round", "integer", "", "Communication rounds completed before the evaluation."},
             {"history[].seconds", "number", "s", "Run time so far."},
             {"history[].payload_bytes", "integer", "bytes", "Payload that all ranks have sent so far."},
             {"history[].train_loss", "number", "", "Training loss of the latest step.",
              "null as for `train_loss`"},
             {"history[].test_accuracy", "number", "0 to 1", "Accuracy on the test set.",
              "null for a shape-only model"},
             {"history[].test_loss", "number", "", "Mean loss on the test set.",
              "null for a shape-only model"},
             {"history[].test_rmse", "number", "", "RMSE on the test set.", "only in regression"},
             {"history[].test_r2", "number", "up to 1", "R² on the test set.", "only in regression"},
             {"history[].macro_f1", "number", "0 to 1", "Macro F1 on the test set.", "only with classes"},
             {"history[].auc", "number", "0 to 1", "The area under the ROC curve on the test set.",
              "only with two classes"},
             {"history[].consensus_distance", "number", "",
              "Root mean square L2 distance of the workers' weights from their mean.",
              "absent if all replicas have the same weights"},
             {"history[].backdoor_accuracy", "number", "0 to 1",
              "The value of `backdoor_accuracy` at this evaluation.", "absent without a backdoor attack"},
             {"history[].epsilon", "number", "", "Privacy loss ε so far.", "as for `epsilon`"},
             {"history[].learning_rate", "number", "", "The learning rate of the latest step.",
              "absent if the rate is constant"},
         }},
        {"Memory",
         "The [memory ledger](memory.md) has the bytes that each rank holds. They are computed from the "
         "settings; only `resident` is measured.",
         {
             {"memory", "object", "", "The memory ledger.", "absent if the run failed before it started"},
             {"memory.per_rank", "list of objects", "",
              "One entry for each worker, then for each server. A federated run has two: any client, and the "
              "server. For a large model, an entry describes each GPU of a pipeline stage."},
             {"memory.per_rank[].parameters", "integer", "bytes", "The parameters that the rank owns."},
             {"memory.per_rank[].gradients", "integer", "bytes", "The gradients that the rank owns."},
             {"memory.per_rank[].optimizer", "integer", "bytes", "The optimiser state that the rank owns."},
             {"memory.per_rank[].activations", "integer", "bytes",
              "The most that the rank keeps for backward passes at one time."},
             {"memory.per_rank[].buffers", "integer", "bytes",
              "The most that it holds besides, such as gathered layers, stashed weights and error feedback."},
             {"memory.per_rank[].peak", "integer", "bytes",
              "The most that it holds in total. This is less than the sum if activations and buffers peak at "
              "different times."},
             {"memory.per_rank[].capacity", "integer", "bytes", "The memory of the rank's device.",
              "absent if it is unlimited"},
             {"memory.per_rank[].resident", "integer", "bytes",
              "The peak resident set size of the rank's process, including LibTorch and the data.",
              "absent unless the rank has a process to itself"},
             {"memory.fits", "boolean", "", "False if a rank's peak exceeds its capacity."},
             {"memory.shortfall", "string", "", "Which rank does not fit and by how much, in words.",
              "absent if the run fits"},
             {"memory.remedies", "list of strings", "",
              "Changes that would help, each with the peak that results. The list is empty if the run fits."},
         }},
        {"Large models",
         "These keys are present only with `algorithm.kind: large_model`. They are estimates.",
         {
             {"large_model", "object", "", "Throughput on the GPUs that the ranks represent."},
             {"large_model.gpus", "integer", "", "The number of GPUs."},
             {"large_model.mfu", "number", "0 to 1", "Model FLOPs utilisation."},
             {"large_model.tokens_per_second", "number", "1/s", "Throughput of all GPUs together."},
         }},
        {"Traffic",
         "Traffic counts only the algorithm's own messages, and not metrics, evaluation, control or "
         "start-up. Parameter servers have the ranks after the workers. In a federated run the ranks are the "
         "clients, followed by the server.",
         {
             {"traffic", "object", "",
              "Bytes and messages of the whole run. With `large_model`, they are those of one GPU per "
              "stage."},
             {"traffic.payload_bytes", "integer", "bytes", "Payload that all ranks sent."},
             {"traffic.wire_bytes", "integer", "bytes", "Payload plus the transport's framing."},
             {"traffic.messages", "integer", "", "Messages that all ranks sent."},
             {"traffic.per_rank", "list of objects", "", "One entry for each rank."},
             {"traffic.per_rank[].rank", "integer", "", "The rank."},
             {"traffic.per_rank[].sent", "integer", "bytes", "Payload that the rank sent."},
             {"traffic.per_rank[].received", "integer", "bytes", "Payload that the rank received."},
             {"traffic.sites", "list of objects", "", "One entry for each of `cluster.sites`.",
              "absent without sites, for a large model, and for clients on real workers"},
             {"traffic.sites[].name", "string", "", "The site's name."},
             {"traffic.sites[].sent", "integer", "bytes", "Payload that left the site over its uplink."},
             {"traffic.sites[].received", "integer", "bytes",
              "Payload that entered the site over its uplink."},
             {"traffic.links", "list of objects", "",
              "One entry for each directed link that carried traffic. In a recording, the list is empty if "
              "there are more than 50,000 links."},
             {"traffic.links[].from", "integer", "", "The sending rank."},
             {"traffic.links[].to", "integer", "", "The receiving rank."},
             {"traffic.links[].payload_bytes", "integer", "bytes", "Payload on this link."},
             {"traffic.links[].wire_bytes", "integer", "bytes", "Payload plus framing on this link."},
             {"traffic.links[].messages", "integer", "", "Messages on this link."},
         }},
        {"Compute, transfer and waiting",
         "The three times of a rank add up to `seconds`. A message is on the wire for α + S/β, so latency "
         "counts "
         "as transfer. In a simulated federated run the ranks are the clients and then the server, as in "
         "`traffic`. Gloo's built-in all-reduce, and workers or checkpoints of Rondo 0.2.0 and earlier, "
         "don't "
         "tell transfer from waiting; both then count as transfer.",
         {
             {"time_split", "list of objects", "", "One object for each rank: workers first, then servers.",
              "absent in reports of Rondo 0.2.0 and earlier"},
             {"time_split[].compute", "number", "s",
              "Loading batches, forward and backward passes, and optimiser steps."},
             {"time_split[].transfer", "number", "s",
              "Time in which a message from or to the rank was on the wire and the rank did not compute. On "
              "real "
              "machines it includes encoding, copying and summing messages."},
             {"time_split[].waiting", "number", "s",
              "The rest: waiting for a slower rank, behind other ranks' messages, in the pipeline bubble, or "
              "for work."},
         }},
        {"Time by phase",
         "A rank computes and communicates at the same time, so its phases can add up to more than "
         "`seconds`. A phase in which the rank spent no time is absent.",
         {
             {"phases", "object", "", "One object for each rank, with the rank's number as its key."},
             {"phases.RANK", "object", "", "The total time of one rank in each phase."},
             {"phases.RANK.preprocess", "number", "s", "Preparation before the first step."},
             {"phases.RANK.partition", "number", "s",
              "Reserved for partitioning the data. No run currently records it."},
             {"phases.RANK.load", "number", "s", "Loading batches."},
             {"phases.RANK.forward", "number", "s", "Forward passes."},
             {"phases.RANK.backward_input", "number", "s",
              "Backward passes: gradients with respect to the layers' inputs. A backward pass that is timed "
              "as a whole counts here."},
             {"phases.RANK.backward_weight", "number", "s",
              "Backward passes: gradients with respect to the weights."},
             {"phases.RANK.synchronise", "number", "s",
              "Communication, such as an all-reduce or a push and pull, including the waits within it."},
             {"phases.RANK.update", "number", "s",
              "Optimiser steps, and the simulated time of encoding and decoding gradients."},
             {"phases.RANK.recompute", "number", "s", "Activation recomputation."},
             {"phases.RANK.evaluate", "number", "s", "Evaluation on the test set."},
             {"phases.RANK.wait", "number", "s",
              "Idle time while the rank waits for communication or for another rank."},
         }},
        {"Bottleneck and faults",
         "The bottleneck is the cause that costs the most time. A single slow worker or link counts from 10% "
         "of the time, and other causes from 20%. A serving run has a bottleneck only if a resource is at "
         "least 90% busy.",
         {
             {"bottleneck", "object", "", "What limits the speed of the run."},
             {"bottleneck.kind", "string", "",
              "`worker`, `link`, `server`, `latency`, `bubble`, `cpu`, `data`, `compression`, "
              "`pass_overhead`, `recovery` or `none`."},
             {"bottleneck.rank", "integer", "", "The straggler, or the rank with the slow link.",
              "null if no single rank is the cause"},
             {"bottleneck.is_cost", "boolean", "",
              "True if `fraction` is the time that the run saves without the cause, as found by repeating "
              "it. False if it is a prediction, or a share of the time that was measured."},
             {"bottleneck.fraction", "number", "0 to 1",
              "A fraction of the run's time; see `is_cost`. In a serving run, the utilisation of the "
              "saturated resource. A replica that could still enlarge its batches cheaply is not saturated."},
             {"bottleneck.text", "string", "",
              "The diagnosis in words, made of the next three keys. The wording may change between "
              "versions."},
             {"bottleneck.cause", "string", "", "What causes the bottleneck."},
             {"bottleneck.cost", "string", "", "Its part of the time, and the time without it.",
              "absent if the cause says it all"},
             {"bottleneck.remark", "string", "", "What else matters, such as a fault.",
              "absent if nothing does"},
             {"bottleneck.first_step", "integer", "",
              "The first step of the period that the text describes, counted from 1.",
              "absent if it describes the whole run"},
             {"bottleneck.last_step", "integer", "", "The last step of that period.",
              "absent if the text describes the whole run"},
             {"verdict", "object", "",
              "What matters most about the run. The window and the terminal show the same."},
             {"verdict.kind", "string", "",
              "What it leads with, such as `attack`, `memory` or `speed`. See "
              "[Verdicts](predictions-and-verdicts.md#verdicts)."},
             {"verdict.headline", "string", "", "The verdict in a few words."},
             {"verdict.text", "string", "",
              "The cause and the details together. The wording may change between versions."},
             {"verdict.cause", "string", "", "The cause alone."},
             {"verdict.details", "list of strings", "", "The other sentences of the text."},
             {"verdict.remedies", "list of strings", "",
              "What would help, best first. Remedies for a simulated bottleneck take a search, so only "
              "`predict` lists them."},
             {"diverged", "boolean", "", "The loss became NaN or infinite, or grew more than 1000×.",
              "absent if false"},
             {"deadlocked", "boolean", "", "The run failed because all ranks waited for each other.",
              "absent if false"},
             {"resumed", "boolean", "", "The run continued a checkpoint.", "absent if false"},
             {"resumed_with_changes", "boolean", "",
              "The run continued a checkpoint that had other training settings.", "absent if false"},
             {"worker_threads", "list of integers", "",
              "The threads on which each worker computed at the end of the run.",
              "only for real workers at full speed, if the setting `worker_threads` is not 1"},
             {"data_skew", "object", "", "How much the samples of the workers or clients differ.",
              "absent with the splits `iid` and `same`, a single worker or client, or differential privacy"},
             {"data_skew.labels", "number", "",
              "The mean total variation distance between an owner's labels and all labels, from 0 to 1."},
             {"data_skew.labels_if_iid", "number", "",
              "Its expected value for a random split of the same sizes."},
             {"data_skew.features", "number", "",
              "The fraction of the inputs' variance within a class that their owner explains, beyond "
              "chance."},
             {"phones", "object", "", "The clients of the latest round that had any.",
              "only in a run with the class's phones"},
             {"phones.real", "integer", "", "The real phones."},
             {"phones.simulated", "integer", "", "The simulated clients in the other seats."},
             {"faults", "list of objects", "",
              "The injected faults that occurred, and local processes that were killed.",
              "absent if there were none"},
             {"faults[].kind", "string", "",
              "`slow`, `pause`, `cut_link`, `degrade_link`, `kill` or `restart`."},
             {"faults[].worker", "integer", "", "The affected worker, or client in a federated run."},
             {"faults[].step", "integer", "",
              "The worker's step or round when the fault began, counted from 0."},
             {"faults[].at_second", "number", "s", "When the fault began."},
             {"faults[].for_seconds", "number", "s", "How long the fault lasted.",
              "null if it lasted until the end"},
             {"faults[].peer", "integer", "",
              "The rank at the other end of the link. A federated run's server follows its clients.",
              "absent unless a link is affected"},
             {"faults[].factor", "number", "", "The slowdown factor.", "only for `slow` and `degrade_link`"},
         }},
        {"A class's machines",
         "These keys are present after training on a class. [Networks](networks.md#measuring-a-class) has "
         "the methods.",
         {
             {"machines", "list of objects", "", "The workers at the end of the run.", "only for a class"},
             {"machines[].name", "string", "", "The machine's name."},
             {"machines[].rank", "integer", "", "Its rank."},
             {"machines[].mbit_per_s", "number", "Mbit/s", "The link's goodput in its slower direction.",
              "null if it was not measured"},
             {"machines[].at_least", "boolean", "", "The bandwidth is only a lower bound."},
             {"machines[].up_mbit_per_s", "number", "Mbit/s", "The outgoing goodput.",
              "null if it was not measured"},
             {"machines[].down_mbit_per_s", "number", "Mbit/s", "The incoming goodput.",
              "null if it was not measured"},
             {"machines[].round_trip_ms", "number", "ms", "The shortest round trip to the host.",
              "null if it was not measured"},
             {"machines[].gflops", "number", "GFLOP/s", "Its compute speed on this run's model.",
              "null if it was not measured"},
             {"machines[].relayed", "boolean", "", "It reaches other workers through the host."},
             {"machines[].site", "integer", "", "Its entry in `measured_sites`, from 0.",
              "null if it is in none"},
             {"machines[].second_switch", "boolean", "", "It is in the slowest site that is certain."},
             {"machines[].peer_round_trip_ms", "number", "ms",
              "The shortest round trip to most of the workers that it was probed with.",
              "null if it was not measured"},
             {"host_link", "object", "", "The link of the host, on which the servers run.",
              "only for a class"},
             {"host_link.mbit_per_s", "number", "Mbit/s", "The link's goodput in its slower direction.",
              "null if it was not measured"},
             {"host_link.at_least", "boolean", "", "The bandwidth is only a lower bound."},
             {"host_link.up_mbit_per_s", "number", "Mbit/s", "The outgoing goodput.",
              "null if it was not measured"},
             {"host_link.down_mbit_per_s", "number", "Mbit/s", "The incoming goodput.",
              "null if it was not measured"},
             {"medium_mbit_per_s", "number", "Mbit/s", "The bandwidth that all machines share, as in Wi-Fi.",
              "only for a class; null if none was found"},
             {"measured_sites", "list of objects", "", "Groups of machines that share a slow uplink.",
              "only for a class"},
             {"measured_sites[].mbit_per_s", "number", "Mbit/s",
              "The goodput of the uplink's slower direction."},
             {"measured_sites[].up_mbit_per_s", "number", "Mbit/s", "The goodput out of the site."},
             {"measured_sites[].down_mbit_per_s", "number", "Mbit/s", "The goodput into the site."},
             {"measured_sites[].at_least", "boolean", "",
              "If true, the uplink has become faster and no longer limits the traffic."},
             {"measured_sites[].certain", "boolean", "",
              "If false, the probe has not confirmed the site, or faster traffic has contradicted it."},
             {"uplink_mbit_per_s", "number", "Mbit/s", "The uplink of the slowest site that is certain.",
              "only for a class; null if no slow uplink was found"},
             {"overhead_bytes", "object", "", "The traffic besides the payload.", "only for a class"},
             {"overhead_bytes.data", "integer", "bytes", "The samples that workers downloaded."},
             {"overhead_bytes.evaluations", "integer", "bytes",
              "The weights that workers sent for evaluations."},
             {"overhead_bytes.relaying", "integer", "bytes",
              "The messages that the host forwarded between workers."},
             {"overhead_bytes.states", "integer", "bytes", "Initial and final states, and checkpoints."},
             {"overhead_bytes.events", "integer", "bytes", "The workers' spans and other events."},
             {"overhead_bytes.probe", "integer", "bytes", "The probe that measured the links."},
             {"class_remedies", "list of strings", "",
              "Remedies for the bottleneck, found by simulating the class.", "only for a class"},
         }},
        {"Parameter servers, gossip and compression",
         "The staleness of a gradient is the number of server updates between the worker's pull and its "
         "push.",
         {
             {"staleness", "object", "", "Staleness of the gradients that the servers applied.",
              "only with parameter servers"},
             {"staleness.mean", "number", "updates", "Mean staleness.", "null if no gradient was applied"},
             {"staleness.max", "integer", "updates", "Maximum staleness."},
             {"staleness.histogram", "list of integers", "",
              "Entry i is the number of gradients with staleness i."},
             {"clock_spread_max", "integer", "steps",
              "The largest lead of the fastest worker over the slowest. It is 0 without parameter servers."},
             {"batch_sizes", "list of integers", "samples",
              "Each replica's part of a full global batch, at the end of the run.",
              "only with `batch_split: speed`"},
             {"branch", "object", "",
              "Where the run left its parent. All totals include the steps before that.",
              "only for a branch"},
             {"branch.step", "integer", "", "The number of steps that it shares with its parent."},
             {"branch.seconds", "number", "s", "The time at which it left its parent."},
             {"branch.changes", "list of strings", "", "How it differs from its parent."},
             {"second_eigenvalue", "number", "",
              "λ₂, the second-largest absolute eigenvalue of the mixing matrix. A smaller value means faster "
              "consensus.",
              "only for gossip"},
             {"compression", "object", "", "Totals over all ranks and steps.",
              "absent without gradient compression"},
             {"compression.dense_bytes", "integer", "bytes", "Size of the gradients before compression."},
             {"compression.encoded_bytes", "integer", "bytes", "Size of the gradients after compression."},
             {"compression.ratio", "number", "", "`dense_bytes` divided by `encoded_bytes`.",
              "null if nothing was sent"},
             {"compression.error", "number", "", "Mean relative L2 norm of the compression error.",
              "null for a shape-only model, or if nothing was sent"},
         }},
        {"Model parallelism",
         "These keys are present if the model is split among workers. Each list has one entry for each "
         "pipeline stage.",
         {
             {"bubble_fraction", "number", "0 to 1",
              "The fraction of a step in which the longest stage is idle between its first and last pass, "
              "averaged over the steps.",
              "null if it was not measured"},
             {"peak_activations", "list of numbers", "micro-batches",
              "The most micro-batches whose activations the stage stored at once."},
             {"weight_versions", "list of integers", "",
              "The most weight versions that the stage stored at once."},
             {"weight_delay", "list of integers", "updates",
              "The most updates between computing a gradient and applying it. It is 0 for schedules with a "
              "flush."},
         }},
        {"Federated learning",
         "In a recording, this list is absent if there are more than 50,000 clients.",
         {
             {"clients", "list of objects", "", "One entry for each client.", "only in a federated run"},
             {"clients[].client", "integer", "", "The client's number."},
             {"clients[].name", "string", "", "The client's name in the data, or else its number.",
              "absent if the clients are not [scored](federated-learning.md#accuracy-for-each-client)"},
             {"clients[].test_samples", "integer", "", "The test samples behind its accuracy.",
              "absent with `name`"},
             {"clients[].test_accuracy", "number", "0 to 1", "The final model's accuracy for this client.",
              "null without test samples"},
             {"clients[].alone_accuracy", "number", "0 to 1",
              "The same for a model that the client trained alone.",
              "only with `algorithm.baselines`, for at most 50 clients"},
             {"clients[].personalised_accuracy", "number", "0 to 1",
              "The same for the final model after the client has fine-tuned it.", "as for `alone_accuracy`"},
             {"clients[].pooled_accuracy", "number", "0 to 1",
              "The same for a model trained on all data pooled.", "only with `algorithm.baselines`"},
             {"clients[].test_rmse", "number", "", "The RMSE that replaces `test_accuracy`.",
              "only in regression"},
             {"clients[].alone_rmse", "number", "", "The RMSE that replaces `alone_accuracy`.",
              "only in regression"},
             {"clients[].personalised_rmse", "number", "", "The RMSE that replaces `personalised_accuracy`.",
              "only in regression"},
             {"clients[].pooled_rmse", "number", "", "The RMSE that replaces `pooled_accuracy`.",
              "only in regression"},
             {"worst_client_accuracy", "number", "0 to 1",
              "The final model's lowest accuracy for any client.", "absent without any"},
             {"client_scores_are_estimates", "boolean", "",
              "The accuracies weight the shared test set by each client's labels.", "absent if false"},
             {"clients[].rounds", "integer", "", "Rounds in which the client was sampled."},
             {"clients[].counted", "integer", "", "The client's updates that were aggregated."},
             {"clients[].received", "integer", "bytes", "Payload that the client downloaded."},
             {"clients[].sent", "integer", "bytes", "Payload that the client uploaded."},
             {"clients[].seconds", "number", "s", "Time that the client spent on its rounds."},
             {"clients[].joules", "number", "J", "Energy that the client's simulated device used."},
         }},
        {"Robustness and privacy",
         "The keys `liars` and `left_out` keep their released names. They list the Byzantine participants "
         "and those that robust aggregation rejected.",
         {
             {"liars", "list of integers", "", "The Byzantine (malicious) clients or workers.",
              "absent if there are none"},
             {"left_out", "list of integers", "",
              "The clients or workers for which robust aggregation rejected more than half of the updates.",
              "only with a defence that rejects whole updates, such as Krum"},
             {"backdoor_accuracy", "number", "0 to 1",
              "Attack success rate: the fraction of test images of other classes that are classified as the "
              "target label once the trigger is added.",
              "absent without a backdoor attack"},
             {"epsilon", "number", "",
              "Privacy loss ε that the run spent, including the rounds before a checkpoint.",
              "absent without differential privacy; null if it is infinite"},
             {"privacy", "object", "", "What the privacy settings guarantee.", "absent without privacy"},
             {"privacy.differential_privacy", "boolean", "", "Whether the run used differential privacy."},
             {"privacy.secure_aggregation", "boolean", "", "Whether the run used secure aggregation."},
             {"privacy.trust", "string", "", "Who has to be trusted, in words."},
             {"privacy.not_covered", "string", "", "What the guarantee does not protect, in words."},
             {"privacy.secure", "boolean", "",
              "Whether the noise and client sampling of every round were cryptographically secure instead of "
              "seeded.",
              "absent without differential privacy"},
             {"privacy.randomness", "string", "", "Where the noise came from, in words.",
              "absent without differential privacy"},
             {"privacy.delta", "number", "", "The δ of the (ε, δ) guarantee.",
              "absent without differential privacy"},
             {"privacy.server_epsilon", "number", "",
              "ε against an honest-but-curious server, which knows whom it sampled.",
              "only if clients add the noise under secure aggregation, with the same noise and sampling rate "
              "in all rounds; null if it is infinite"},
             {"privacy.machine_clients", "integer", "",
              "The most clients among which one machine has split its own data.",
              "only with differential privacy, if a machine trained on its own data"},
             {"privacy.machine_epsilon", "number", "", "ε for all data of that machine.",
              "as for `privacy.machine_clients`; null if it is infinite"},
         }},
        {"Inference serving",
         "These keys are present only in a run with `task: serve`, and each is absent if it could not be "
         "measured. In key names, an \"answer\" is a response to a request.",
         {
             {"latency_ms", "object", "", "Latency: the time from a request's arrival to its response."},
             {"latency_ms.mean", "number", "ms", "Mean latency."},
             {"latency_ms.p50", "number", "ms", "Median latency."},
             {"latency_ms.p95", "number", "ms", "95th percentile."},
             {"latency_ms.p99", "number", "ms", "99th percentile."},
             {"latency_ms.at_least", "number", "ms", "A lower bound of the mean.",
              "only in `predicted`, if theory has no exact mean"},
             {"latency_ms.at_most", "number", "ms", "An upper bound of the mean.",
              "only in `predicted`, if theory has no exact mean"},
             {"wait_ms", "object", "",
              "Queueing delay: the time that a request waits in queues and for its batch to fill, without "
              "network time."},
             {"wait_ms.mean", "number", "ms", "Mean queueing delay."},
             {"wait_ms.p50", "number", "ms", "Median queueing delay."},
             {"wait_ms.p95", "number", "ms", "95th percentile."},
             {"wait_ms.p99", "number", "ms", "99th percentile."},
             {"wait_ms.at_least", "number", "ms", "A lower bound of the mean.",
              "only in `predicted`, if theory has no exact mean"},
             {"wait_ms.at_most", "number", "ms", "An upper bound of the mean.",
              "only in `predicted`, if theory has no exact mean"},
             {"answers_per_second", "number", "1/s", "Throughput in requests per second."},
             {"utilisation", "number", "0 to 1",
              "The fraction of the running workers' time in which they compute."},
             {"mean_batch", "number", "requests", "Mean batch size."},
             {"mean_queue", "number", "requests", "Mean queue length over time."},
             {"machine_seconds", "number", "s",
              "Running time summed over all workers, including their start-up."},
             {"answered", "integer", "", "Requests served."},
             {"asked_again", "integer", "", "Requests that were retried because their machine failed."},
         }},
        {"Predictions",
         "`predicted` holds what theory expects for the settings, as `rondo-cli predict --json` prints it. A "
         "key is absent if there is no prediction for it; times are predicted only for a simulated cluster, "
         "and for processes that are paced and shaped. "
         "For a serving run, `predicted` can also have the keys of [inference serving](#inference-serving). "
         "`predict` also prints the `bottleneck` of a simulated run, without its faults.",
         {
             {"predicted", "object", "",
              "The predictions. It is empty if the run failed before they were made."},
             {"predicted.parameters", "integer", "", "The number of parameters in the model."},
             {"predicted.steps", "integer", "", "The number of steps.",
              "absent if the settings do not determine it"},
             {"predicted.seconds", "number", "s", "Time of the whole run."},
             {"predicted.seconds_bound", "string", "",
              "`lower` if faults can delay the run, or `upper` if it can stop early.",
              "absent unless `seconds` is only a bound"},
             {"predicted.samples_per_second", "number", "1/s", "Throughput."},
             {"predicted.step_seconds", "number", "s",
              "Time of one step, with computation and communication overlapped where the algorithm does so. "
              "With local SGD, all figures per step are means over a period."},
             {"predicted.compute_seconds", "number", "s",
              "Forward pass, backward pass and update of one step on the slowest rank."},
             {"predicted.collective_seconds", "number", "s",
              "Gradient synchronisation of one step on an idle network, without overlap."},
             {"predicted.step_failure_probability", "number", "0 to 1",
              "The probability that at least one map task of a step fails.", "only for MapReduce"},
             {"predicted.first_card_share", "number", "0 to 1",
              "The fraction of each message that is sent over the first of two NICs.", "absent with one NIC"},
             {"predicted.compression_ratio", "number", "", "Uncompressed size divided by compressed size.",
              "absent without gradient compression"},
             {"predicted.second_eigenvalue", "number", "", "λ₂ of the mixing matrix.", "only for gossip"},
             {"predicted.most_liars", "integer", "",
              "The most Byzantine updates in a round that the defence tolerates.",
              "absent without a defence"},
             {"predicted.server_sees", "string", "",
              "What the server sees of an individual client or worker, in words.", "absent without a server"},
             {"predicted.epsilon", "number", "", "Privacy loss ε of the whole run.",
              "absent without differential privacy"},
             {"predicted.memory", "object", "", "The keys of [`memory`](#memory), without `resident`."},
             {"predicted.class_step_ratio", "number", "",
              "The step of the simulated class, divided by the measured one.", "only for a class"},
             {"predicted.account", "list of objects", "",
              "The parts of a step, the largest first. They add up to it.", "absent without modelled times"},
             {"predicted.account[].resource", "string", "",
              "What the time goes to, such as `the server's link`."},
             {"predicted.account[].kind", "string", "",
              "`compute`, `update`, `pass_overhead`, `codec`, `server`, `bandwidth`, `latency`, "
              "`slow_start`, `window`, `bubble` or `waiting`."},
             {"predicted.account[].seconds", "number", "s", "Its part of a step."},
             {"predicted.delay", "object", "",
              "The cause that costs the most time in a simulated cluster. Only a run adds it, not "
              "`predict`."},
             {"predicted.delay.kind", "string", "", "The same values as `bottleneck.kind`."},
             {"predicted.delay.rank", "integer", "", "The straggler, or the rank with the slow link.",
              "absent if no single rank is the cause"},
             {"predicted.delay.step_seconds", "number", "s", "Time that the cause costs in an average step."},
             {"predicted.delay.cause", "string", "", "The cause in words."},
             {"predicted.delay.of_slow_part", "boolean", "",
              "The cause is a slow worker, link or uplink, and not an overhead of the strategy.",
              "absent if false"},
             {"predicted.delay.part", "string", "", "A sentence on its part of the account.",
              "absent without an account"},
             {"predicted.delay.saving", "string", "", "A sentence on the step of a repetition without it.",
              "absent if no setting removes it"},
             {"predicted.delay.minor", "object", "", "The largest overhead of a run without a bottleneck.",
              "only if `kind` is `none` and it takes at least 1% of the time"},
             {"predicted.delay.minor.kind", "string", "", "As `predicted.delay.kind`."},
             {"predicted.delay.minor.rank", "integer", "", "As `predicted.delay.rank`.",
              "absent if no single rank is the cause"},
             {"predicted.delay.minor.step_seconds", "number", "s", "As `predicted.delay.step_seconds`."},
             {"predicted.cores", "integer", "",
              "The CPU cores that all ranks share. Only a run adds it, not `predict`.",
              "absent if the ranks are simulated or on several machines"},
             {"predicted.bubble_fraction", "number", "0 to 1", "As `bubble_fraction`.",
              "only with model parallelism"},
             {"predicted.peak_activations", "list of numbers", "micro-batches", "As `peak_activations`.",
              "only with model parallelism"},
             {"predicted.weight_versions", "list of integers", "", "As `weight_versions`.",
              "only with model parallelism"},
             {"predicted.payload_bytes_per_step", "integer", "bytes",
              "Payload that all ranks send in one step.", "absent in a serving run"},
             {"predicted.messages_per_step", "integer", "", "Messages that all ranks send in one step.",
              "absent in a serving run"},
             {"predicted.traffic", "object", "",
              "Traffic of the whole run. A total beyond 64 bits is written as a floating-point number.",
              "absent if the number of steps is unknown"},
             {"predicted.traffic.payload_bytes", "integer", "bytes", "Payload that all ranks send."},
             {"predicted.traffic.messages", "integer", "", "Messages that all ranks send."},
             {"predicted.traffic.per_rank", "list of objects", "", "One entry for each rank."},
             {"predicted.traffic.per_rank[].rank", "integer", "", "The rank."},
             {"predicted.traffic.per_rank[].sent", "integer", "bytes", "Payload that the rank sends."},
         }},
        {"Data",
         "`data` records how the dataset was read and how its values became the model's inputs.",
         {
             {"data", "object", "", "The dataset's schema."},
             {"data.label", "string", "", "The label column.", "null if the data has no label column"},
             {"data.summary", "string", "", "A one-sentence description of the dataset.",
              "absent for generated data"},
             {"data.classes", "list of strings", "", "The name of each model output."},
             {"data.standardised", "boolean", "",
              "Whether numeric features are standardised with `mean` and `std`."},
             {"data.from_test_rows", "boolean", "",
              "True under differential privacy, where the schema is derived from the test rows alone.",
              "absent if false"},
             {"data.train", "integer", "", "The number of training samples.", "absent if 0"},
             {"data.test", "integer", "", "The number of test samples.", "absent if 0"},
             {"data.fingerprint", "string", "", "A hexadecimal hash of all samples.",
              "absent for generated data"},
             {"data.notes", "list of strings", "", "Decisions that Rondo made while reading the data."},
             {"data.warnings", "list of strings", "",
              "Doubtful guesses, each with the setting that overrides it."},
             {"data.test_set", "string", "",
              "How the test set was chosen: `files`, `random`, `latest` or `groups`.",
              "absent for generated data"},
             {"data.test_column", "integer", "",
              "The position of the column that names the groups, or that orders the rows.",
              "absent if none does"},
             {"data.test_array", "string", "",
              "The same for an array beside the samples, or for the images' file names.",
              "absent if none does"},
             {"data.test_name_parts", "integer", "",
              "How many leading parts of a name make a group; −1 means all but the last.",
              "absent if the whole value does"},
             {"data.tests_each_class", "boolean", "", "The latest samples were taken from each class.",
              "absent if false"},
             {"data.near_copies_together", "boolean", "",
              "Samples with nearly equal features were kept on one side of the split.", "absent if false"},
             {"data.copies_together", "boolean", "",
              "Samples with equal features were kept on one side of the split.", "absent if false"},
             {"data.leaks", "list of strings", "",
              "What may inflate the score, such as a column that gives the label away.",
              "absent if nothing was found"},
             {"data.encoding", "string", "",
              "The setting `data.encoding`, with which `infer` reads files too.",
              "absent if it has its default"},
             {"data.files", "list of objects", "",
              "What was decided about each file, or folder of images, at `data.path`.",
              "absent if there was nothing to decide"},
             {"data.files[].name", "string", "",
              "Its path within the dataset, or empty for the dataset itself."},
             {"data.files[].role", "string", "", "`train`, `test` or `unused`."},
             {"data.files[].client", "string", "", "The client that it belongs to.",
              "absent if there is none"},
             {"data.files[].labels", "string", "", "The file with its labels.",
              "absent if it has them itself"},
             {"data.files[].separator", "string", "", "What separates its cells.",
              "absent, like the next keys, unless it was read as a table"},
             {"data.files[].width", "integer", "", "The number of cells that a row can have."},
             {"data.files[].header_line", "integer", "",
              "The line with the columns' names, counted from 1, or 0 without one."},
             {"data.files[].first_line", "integer", "", "The line of the first row."},
             {"data.files[].names", "list of strings", "", "The columns' names.",
              "absent if they are the cells of the header"},
             {"data.files[].skipped_lines", "list of integers", "",
              "The lines below the first row that hold no data.", "absent if there are none"},
             {"data.files[].decimal_mark", "string", "", "`.` or `,`. The other one separates thousands.",
              "absent if neither does"},
             {"data.files[].amount_columns", "list of integers", "",
              "The columns whose comma separates thousands all the same, as in `$1,200`.",
              "absent if there are none"},
             {"data.test_files", "list of objects", "",
              "The same for `data.test_path`, with the keys of `data.files`.", "absent without that setting"},
             {"data.test_files[].name", "string", "", "Its path within `data.test_path`."},
             {"data.test_files[].role", "string", "", "Its role there."},
             {"data.columns", "list of objects", "",
              "One entry for each column. The list is empty unless the data is a table or an array of rows."},
             {"data.columns[].name", "string", "", "The column's name, which may be empty."},
             {"data.columns[].position", "integer", "", "The column's position in the file, counted from 1."},
             {"data.columns[].role", "string", "", "`feature`, `label`, `client` or `ignored`."},
             {"data.columns[].type", "string", "", "`number`, `date`, `category` or `pixel`."},
             {"data.columns[].reason", "string", "", "Why the column is ignored.", "absent for other roles"},
             {"data.columns[].missing", "integer", "", "The number of cells without a value."},
             {"data.columns[].mean", "number", "", "The mean, which also replaces missing values.",
              "only for number and date features"},
             {"data.columns[].std", "number", "", "The standard deviation.",
              "only for number and date features"},
             {"data.columns[].categories", "list of strings", "",
              "The values of a category or client column, in order.",
              "absent for other columns, and for the features of a private table in a recording"},
             {"data.columns[].category_count", "integer", "", "The number of a feature's categories.",
              "only where `categories` is withheld"},
             {"data.columns[].pools_rare_values", "boolean", "",
              "True if the column also has rare values, which set none of its inputs.", "absent otherwise"},
             {"data.columns[].first_year", "integer", "",
              "The first of the hundred years that a year of two digits can mean.", "absent if that is 1969"},
             {"data.columns[].date_order", "string", "", "`day_first` or `month_first`.",
              "absent if no order had to be chosen"},
             {"data.image", "object", "", "How pixel values are scaled to the range 0 to 1.",
              "absent unless the samples are images"},
             {"data.image.black", "number", "", "The stored value that becomes 0."},
             {"data.image.white", "number", "", "The stored value that becomes 1."},
             {"data.image.background", "string", "",
              "`dark`, `light` or `mixed`: the brightness along the border of most images."},
             {"data.target", "object", "",
              "The label of a regression. The model learns (label − mean) / std.", "only in regression"},
             {"data.target.mean", "number", "", "Its mean, or 0 if it is not standardised."},
             {"data.target.std", "number", "", "Its standard deviation, or 1 if it is not standardised."},
             {"data.target.deciles", "list of numbers", "",
              "The nine boundaries by which non-IID splits group the samples."},
             {"data.majority", "object", "", "The baseline of always predicting the most frequent class.",
              "only for files with an imbalanced test set"},
             {"data.majority.label", "integer", "", "That class, as an index into `data.classes`."},
             {"data.majority.accuracy", "number", "0 to 1", "Its share of the test samples."},
         }},
    };
}

std::string referencePage() {
    std::string page = kIntroduction;
    for (const Section& section : sections()) {
        page += "\n## " + section.title + "\n\n" + section.introduction +
                "\n\n| key | type | unit | meaning | null or absent |\n|---|---|---|---|---|\n";
        for (const Key& key : section.keys)
            page += "| `" + key.path + "` | " + key.type + " | " + key.unit + " | " + key.meaning + " | " +
                    key.missing + " |\n";
    }
    return page;
}

/// A list has the type of its last entry.
std::string typeOf(const boost::json::value& value) {
    if (const auto* list = value.if_array())
        return list->empty() ? "empty list" : "list of " + typeOf(list->back()) + "s";
    if (value.is_object()) return "object";
    if (value.is_string()) return "string";
    if (value.is_bool()) return "boolean";
    return value.is_null() ? "null" : value.is_double() ? "number" : "integer";
}

/// Adds the type of every key below `value`, by its path. The settings have a reference of their own, and
/// the predicted ledger has the keys of the report's.
void collectKeys(const boost::json::value& value, const std::string& path,
                 std::map<std::string, std::string>& types) {
    if (const auto* list = value.if_array())
        for (const auto& item : *list) collectKeys(item, path + "[]", types);
    if (!value.is_object() || path == "spec" || path == "predicted.memory") return;
    for (const auto& [key, member] : value.get_object()) {
        const std::string inner =
            (path.empty() ? "" : path + ".") + std::string(path == "phases" ? "RANK" : key);
        types[inner] = typeOf(member);
        collectKeys(member, inner, types);
    }
}

}  // namespace

class TestReportReference : public QObject {
    Q_OBJECT

  private Q_SLOTS:
    void documentedKeys_areThoseThatAreWritten() {
        std::map<std::string, std::string> written;
        Report report = test::fullReport();
        report.predicted[kClassStepRatioKey] = 0.9;
        collectKeys(toJson(report), "", written);
        collectKeys(toJson(test::fullRegressionReport()), "", written);
        // The page documents the predictions for serving under the keys of the measurements.
        Prediction serving;
        serving.serving = test::fullServingFigures();
        collectKeys(toJson(serving), "", written);
        collectKeys(toJson(Verdict{.details = {"A detail."}, .remedies = {"A remedy"}}), "verdict", written);

        std::string mistakes;
        for (const Section& section : sections())
            for (const Key& key : section.keys) {
                const auto found = written.extract(key.path);
                if (!found)
                    mistakes += key.path + " is documented but never written\n";
                else if (found.mapped() != key.type)
                    mistakes += key.path + " is written as " + found.mapped() + ", not " + key.type + "\n";
            }
        for (const auto& [path, type] : written) mistakes += path + " is written but not documented\n";
        QVERIFY2(mistakes.empty(), mistakes.c_str());
    }

    void page_isCurrent() {
        const QByteArray page = QByteArray::fromStdString(referencePage());
        QFile file(test::sourcePath("resources/manual/reference-report.md"));
        if (qgetenv("RONDO_UPDATE_REFERENCES") == "1") {
            QVERIFY(file.open(QIODevice::WriteOnly));
            QCOMPARE(file.write(page), page.size());
            file.close();
        }
        QVERIFY(file.open(QIODevice::ReadOnly));
        QVERIFY2(file.readAll() == page,
                 "reference-report.md is out of date; run this test with RONDO_UPDATE_REFERENCES=1");
    }
};

RONDO_TEST(TestReportReference)

}  // namespace tst_report_reference

#include "tst_report_reference.moc"
