using System.IO.Pipes;
using MgrPlatform.Modules.Runtimes.Child;
using MgrPlatform.Modules.Sandbox;
using MgrPlatform.Modules.Sandbox.Kernel;

namespace MgrPlatform.Modules.Runtimes.Confined;

/// <summary>Starts a runner inside its sandbox. One thread then supervises its system calls and waits for its exit.</summary>
internal sealed class ConfinedProcess
{
    // The shell holds the program back until its limits are set and the thread that started it is gone.
    private const string Gate = """read -r _ && cd "$1" && shift && exec "$@" """;
    private const int StackSize = 256 * 1024;
    private const int ExitPollMilliseconds = 100;
    private const int DoNotWait = 1;

    private readonly RunLaunch _launch;
    private readonly Confinement _confinement;
    private readonly TaskCompletionSource<IRunProcess> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string> _exited = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ConfinedProcess(RunLaunch launch, Confinement confinement) => (_launch, _confinement) = (launch, confinement);

    /// <exception cref="System.ComponentModel.Win32Exception">The sandbox cannot be set up; no code of the module has run.</exception>
    public static Task<IRunProcess> StartAsync(RunLaunch launch, Confinement confinement)
    {
        var process = new ConfinedProcess(launch, confinement);
        new Thread(process.Run, StackSize) { IsBackground = true, Name = "mgrp-sandbox" }.UnsafeStart();
        return process._started.Task;
    }

    private static int DescriptorOf(AnonymousPipeServerStream pipe) => (int)pipe.ClientSafePipeHandle.DangerousGetHandle();

    private static unsafe string WaitForExit(int id, CallSupervisor? supervisor)
    {
        var exit = (int)Libc.Call(SystemCall.PidfdOpen, id);
        var entries = stackalloc Libc.PollEntry[2];
        int reaped, status;
        while ((reaped = Libc.WaitPid(id, out status, DoNotWait)) == 0)
        {
            entries[0] = new(exit);
            entries[1] = new(supervisor?.Listener ?? -1);
            _ = Libc.Poll(entries, 2, exit < 0 ? ExitPollMilliseconds : -1);
            if ((entries[1].Events & Libc.Readable) != 0)
            {
                supervisor!.HandleCall();
            }
            else if ((entries[1].Events & Libc.HungUp) != 0)
            {
                supervisor!.Dispose(); // No process uses the filter any more.
            }
        }

        if (exit >= 0)
        {
            Libc.Close(exit);
        }

        // .NET reaps every child itself if the manager was started with SIGCHLD ignored.
        var signal = status & 0x7F;
        return reaped < 0 ? "it exited" : IRunProcess.Describe(signal == 0 ? (status >> 8) & 0xFF : 128 + signal);
    }

    private void Run()
    {
        var kernel = _confinement.Kernel;
        var filter = SeccompFilter.Of(_confinement.Sandbox, kernel, kernel.CanSupervise ? FilterMode.Supervised : FilterMode.Unsupervised);
        using var supervisor = kernel.CanSupervise ? new CallSupervisor(filter.MayConnect, _confinement.Metadata) : null;
        var id = 0;
        try
        {
            _started.SetResult(Start(filter, supervisor, ref id));
        }
        catch (Exception error)
        {
            _started.SetException(error); // The gate is closed, so the shell exits.
        }

        if (id != 0)
        {
            _exited.SetResult(WaitForExit(id, supervisor));
        }
    }

    private OwnProcess Start(SeccompFilter filter, CallSupervisor? supervisor, ref int id)
    {
        using var input = new AnonymousPipeServerStream(PipeDirection.Out);
        AnonymousPipeServerStream output = new(PipeDirection.In), errors = new(PipeDirection.In);
        var ruleset = -1;
        try
        {
            using var spawn = new SpawnArguments(
                ["/bin/sh", "-c", Gate, "mgrp-sandbox", _launch.Start.Plugin.Folder, _launch.Plan.Program, .. _launch.Plan.Arguments],
                _launch.Environment.Select(static variable => $"{variable.Key}={variable.Value}"),
                [DescriptorOf(input), DescriptorOf(output), DescriptorOf(errors)]);
            ruleset = _confinement.Rules.Create();
            id = ConfinedThread.Run(ruleset, filter.Compile(), supervisor, spawn);
            supervisor?.Leader = id;
            ProcessLimits.Apply(id);
            input.WriteByte((byte)'\n');
        }
        catch
        {
            output.Dispose();
            errors.Dispose();
            throw;
        }
        finally
        {
            Array.ForEach([input, output, errors], static pipe => pipe.DisposeLocalCopyOfClientHandle());
            if (ruleset >= 0)
            {
                Libc.Close(ruleset);
            }
        }

        return new OwnProcess(_launch, id, _exited.Task, output, errors)
        {
            Connection = _confinement.Kernel.ConfinesUnixSockets ? null : supervisor?.Connection,
        };
    }
}
