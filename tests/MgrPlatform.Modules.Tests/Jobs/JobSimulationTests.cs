using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Jobs;

namespace MgrPlatform.Modules.Tests.Jobs;

/// <summary>Runs the machine with random requests, failing steps, writes with an unknown outcome, and killed managers.</summary>
public sealed class JobSimulationTests
{
    [Fact]
    public void Each_step_continues_from_the_stored_record_and_every_job_finishes_when_the_faults_end()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            new Simulation(new Random(seed)).Run();
        }
    }

    private sealed class Simulation(Random random)
    {
        private const string LastMessage = "xxx";

        private static readonly Dictionary<string, int> Concurrency = new() { ["parallel"] = 3 };

        private readonly Dictionary<string, JobRecord> _stored = [];
        private readonly List<JobEffect> _pending = [];
        private readonly HashSet<long> _cleanedUp = [];
        private JobMachine _machine = new();
        private TimeSpan _clock;
        private int _openRequests;
        private bool _hasFaults = true;

        public void Run()
        {
            // Without these, the few IDs would never fill the list of finished jobs.
            var epoch = DateTimeOffset.UnixEpoch;
            for (var key = 1; key <= JobMachine.MaxFinished; key++)
            {
                _stored[$"old/{key}"] = new JobRecord(1, "old", $"{key}", "", epoch, epoch, epoch, JobRecord.Done, null, key);
            }

            for (var turn = 0; turn < 2000; turn++)
            {
                if (IsFault(200))
                {
                    (_machine, _openRequests) = (new JobMachine(), 0);
                    _pending.Clear();
                }

                Step(IsFault(6) ? new JobInput.Requested(RandomRequest()) : CompleteOne());
            }

            _hasFaults = false;
            foreach (var id in _stored.Keys.Where(id => _stored[id].Name != "old").ToList())
            {
                Step(new JobInput.Requested(new JobRequest.Resume(id)));
            }

            for (var turn = 0; turn < 1200; turn++)
            {
                Step(CompleteOne());
            }

            Assert.Equal((true, 0), (_machine.IsSettled, _openRequests));

            // A failed job can have replaced one of the others, which had the same ID.
            var failed = _stored.Values.Count(static job => job.Phase == JobRecord.Failed);
            Assert.InRange(_stored.Count - failed, JobMachine.MaxFinished - failed, JobMachine.MaxFinished);
            Assert.All(_stored.Values, static job => Assert.True(job.IsFinished));
        }

        private bool IsFault(int oneIn) => _hasFaults && random.Next(oneIn) == 0;

        private JobRequest RandomRequest()
        {
            var (name, key) = (random.Next(2) == 0 ? "serial" : "parallel", $"{random.Next(15)}");
            return random.Next(6) switch
            {
                0 => new JobRequest.Pause($"{name}/{key}"),
                1 => new JobRequest.Resume($"{name}/{key}"),
                2 => new JobRequest.Cancel($"{name}/{key}", SkipsCleanup: IsFault(2)),
                _ => new JobRequest.Start(name, key, "", null),
            };
        }

        private JobInput CompleteOne()
        {
            if (_pending.Count == 0)
            {
                return new JobInput.Tick();
            }

            var effect = _pending[random.Next(_pending.Count)];
            _pending.Remove(effect);
            if (effect is JobEffect.Call call)
            {
                return new JobInput.CallEnded(call.Job.Id, IsFault(10) ? null : Call(call.Job));
            }

            // The request or its response can be lost.
            var result = IsFault(20) ? null : Store(effect);
            return result is null || IsFault(20) ? new JobInput.StoreFailed(CommandResult.Failure(Errno.TimedOut, "down")) : result;
        }

        private JobStep Call(JobRecord job)
        {
            if (IsFault(10))
            {
                return new JobStep(job.Phase != JobRecord.Cancelling && IsFault(3) ? JobStep.Failed : JobStep.Error, "broke");
            }

            if (job.Phase != JobRecord.Cancelling)
            {
                return new JobStep(job.Message == LastMessage ? JobStep.Done : JobStep.Next, job.Message + "x");
            }

            _cleanedUp.Add(job.Number);
            return new JobStep(JobStep.CleanedUp, "");
        }

        private JobInput Store(JobEffect effect)
        {
            if (effect is JobEffect.Save { Job: var job })
            {
                var before = _stored.GetValueOrDefault(job.Id);
                var isDismissed = before?.Phase == JobRecord.Failed && job.Phase is JobRecord.Cancelling or JobRecord.Cancelled;
                Assert.True(
                    before is null || isDismissed || before.IsFinished == (job.Number > before.Number), "only a finished job is replaced");
                Assert.True(job.Phase != JobRecord.Running || job.Message.Length <= job.Steps, "a job got the result of another");
                Assert.True(job is not { Phase: JobRecord.Cancelled, Message: "" } || _cleanedUp.Contains(job.Number));
                Assert.True(before?.Phase != JobRecord.Cancelling || job.Phase is JobRecord.Cancelling or JobRecord.Cancelled);
                Assert.False(before?.Phase == JobRecord.Paused && job.IsActive && job.Steps > before.Steps, "a step undid a pause");
                _stored[job.Id] = job;
            }
            else if (effect is JobEffect.Remove remove)
            {
                Assert.True(_stored.Remove(remove.Job.Id, out var removed) && removed.IsFinished);
            }

            return effect is JobEffect.Load ? new JobInput.Loaded([.. _stored.Values]) : new JobInput.StoreSucceeded();
        }

        private void Step(JobInput input)
        {
            _clock += TimeSpan.FromSeconds(random.Next(5));
            var context = new JobContext(DateTimeOffset.UnixEpoch + _clock, _clock, CanRun: !IsFault(10), Concurrency);
            List<JobEffect> effects = [];
            _machine.Step(input, context, effects);

            _openRequests += (input is JobInput.Requested ? 1 : 0) - effects.RemoveAll(static effect => effect is JobEffect.Reply);
            foreach (var effect in effects.Where(static effect => effect is not JobEffect.NotifyCancelled))
            {
                if (effect is not JobEffect.Call { Job: var job })
                {
                    Assert.All(_pending, static other => Assert.IsType<JobEffect.Call>(other));
                }
                else
                {
                    var others = _pending.OfType<JobEffect.Call>().Where(other => other.Job.Name == job.Name).ToList();
                    Assert.DoesNotContain(others, other => other.Job.Id == job.Id);
                    Assert.InRange(others.Count, 0, Concurrency.GetValueOrDefault(job.Name, 1) - 1);
                    Assert.Same(_stored[job.Id], job);
                    Assert.True(context.CanRun && job.IsActive && job.NextStep <= context.Now);
                }

                _pending.Add(effect);
            }
        }
    }
}
