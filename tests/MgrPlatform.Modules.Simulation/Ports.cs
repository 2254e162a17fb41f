using System.Runtime.InteropServices;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Runs;

namespace MgrPlatform.Modules.Simulation;

/// <summary>Checks the listening sockets of one term. They are real sockets on the loopback address, to which nothing connects.</summary>
internal sealed class Ports(World world, Term term)
{
    /// <summary>By module: the socket that it got last, and the run that got it.</summary>
    private readonly Dictionary<string, Use> _uses = [];

    private History History => world.History;

    public void Started(SimulatedRunner run)
    {
        if (!run.Code.KeepsPorts && _uses.Remove(run.Code.Name, out var last))
        {
            History.Count("starts of code that binds by itself");
            History.Require(last.Socket.IsClosed, "a port is kept from code that binds by itself", run);
        }
    }

    public void Taken(SimulatedRunner run, SafeHandle socket)
    {
        if (_uses.TryGetValue(run.Code.Name, out var last))
        {
            History.Require(last.ExitedAt is not null, "two runs accept at once", run);
            History.Count(socket == last.Socket ? "kept ports" : "reopened ports");

            // A run that was slow to start may have been disabled meanwhile, which rightly closes the port.
            var current = CurrentRunOf(run.Code.Name);
            var isCurrent = current?.Number == run.Start.Run;
            var isDirectSuccessor = isCurrent && last.Successor == current && world.Time.Now - last.ExitedAt < KeptPorts.MaxWait;
            History.Require(socket == last.Socket || !isDirectSuccessor, "a reload closes a port", run);
        }

        _uses[run.Code.Name] = new Use(run, socket);
    }

    public async Task FailToListenAsync(SimulatedRunner run)
    {
        try
        {
            await run.CallHostAsync("listen", new { address = "no address", port = 0 });
        }
        catch (PluginSdk.ModuleCallException error) when (error.Errno == -Commands.Errno.Invalid)
        {
            _ = RequireClosedSoonAsync(run);
        }
    }

    public async Task ExitedAsync(SimulatedRunner run)
    {
        if (!_uses.TryGetValue(run.Code.Name, out var use) || use.Run != run)
        {
            return;
        }

        History.Require(!use.Socket.IsClosed, "a port is closed while a run uses it", run);
        use.ExitedAt = world.Time.Now;
        use.Successor = CurrentRunOf(run.Code.Name);
        await world.Time.DelayAsync(KeptPorts.MaxWait.TotalSeconds + 1);
        var isTakenAgain = _uses.TryGetValue(run.Code.Name, out var next) && next != use && next.Socket == use.Socket;
        History.Require(isTakenAgain || use.Socket.IsClosed, "clients hang on a port that nothing serves", run);
    }

    public void RequireAllClosed() =>
        History.Require(_uses.Values.All(static use => use.Socket.IsClosed), "a port outlives its host", term.Manager.Name);

    private async Task RequireClosedSoonAsync(SimulatedRunner run)
    {
        if (_uses.TryGetValue(run.Code.Name, out var use))
        {
            await world.Time.DelayAsync(6);
            var isTakenAgain = _uses.GetValueOrDefault(run.Code.Name) != use;
            History.Require(isTakenAgain || use.Socket.IsClosed, "clients hang on the old port of a run that cannot listen", run);
        }
    }

    /// <summary>A module whose package was dropped gets a new agent, which numbers its runs from 1 again.</summary>
    private (ModuleAgent Agent, int Number)? CurrentRunOf(string module) =>
        term.Host.FindAgent(module) is { Snapshot.CurrentRun: { } number } agent ? (agent, number) : null;

    private sealed record Use(SimulatedRunner Run, SafeHandle Socket)
    {
        public TimeSpan? ExitedAt { get; set; }

        /// <summary>The module's current run at that time.</summary>
        public (ModuleAgent Agent, int Number)? Successor { get; set; }
    }
}
