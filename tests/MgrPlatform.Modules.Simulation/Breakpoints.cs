using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Simulation;

/// <summary>
/// Stops the simulation's events by their names, which the README lists. A script or a seed can then do something at exactly that moment.
/// </summary>
internal sealed class Breakpoints(World world)
{
    private readonly List<Breakpoint> _waiting = [];

    /// <summary>The number of events so far.</summary>
    public int Passed { get; private set; }

    /// <summary>Holds one event whose name matches a regular expression.</summary>
    /// <param name="skip">The number of such events that pass first.</param>
    public Breakpoint Add(string pattern, int skip = 0)
    {
        var breakpoint = new Breakpoint(pattern, skip);
        _waiting.Add(breakpoint);
        return breakpoint;
    }

    /// <returns>False if the event must fail.</returns>
    public Task<bool> PassAsync(string name)
    {
        Passed++;
        _waiting.RemoveAll(static breakpoint => breakpoint.Event is not null || breakpoint.Result.IsCompleted);
        if (_waiting.Find(breakpoint => breakpoint.TryHold(name)) is not { } holder)
        {
            return Task.FromResult(true);
        }

        world.History.Note($"holding '{name}'");
        return holder.Result;
    }

    public sealed class Breakpoint(string pattern, int skip)
    {
        private readonly TaskCompletionSource<bool> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _matches;
        private bool _failsOnArrival;

        public string Pattern => pattern;

        /// <summary>The name of the event that it holds; null until one has arrived.</summary>
        public string? Event { get; private set; }

        public Task<bool> Result => _result.Task;

        public void Release() => _result.TrySetResult(true);

        /// <summary>A request to the monitors returns an error, and a run crashes.</summary>
        public void Fail() => _result.TrySetResult(false);

        public void FailOnArrival() => _failsOnArrival = true;

        public bool TryHold(string name)
        {
            Event = Regex.IsMatch(name, pattern) && _matches++ == skip ? name : null;
            if (Event is not null && _failsOnArrival)
            {
                Fail();
            }

            return Event is not null;
        }
    }
}
