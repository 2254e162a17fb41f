using System.IO.Pipes;
using MgrPlatform.Linux.Sandbox;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.Modules.Runs.Sandbox.Kernel;

namespace MgrPlatform.Modules.Runs.Runtimes.Confined;

/// <summary>Starts a runner inside its sandbox. One thread then supervises its system calls and waits for its exit.</summary>
internal sealed class ConfinedProcess
{
    // The shell holds the program back until its limits are set and the thread that started it is gone.
    private const string Gate = """read -r _ && cd "$1" && shift && exec "$@" """;
    private const int StackSize = 256 * 1024;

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
            var status = SupervisorLoop.RunUntilExit(id, supervisor);
            _exited.SetResult(status is var (code, signal) ? IRunProcess.Describe(code, signal) : "it exited");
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
                ["/bin/sh", "-c", Gate, "mgrp-sandbox", _launch.Start.Folder, _launch.Plan.Program, .. _launch.Plan.Arguments],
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
                Landlock.Close(ruleset);
            }
        }

        return new OwnProcess(_launch, id, _exited.Task, output, errors)
        {
            Connection = _confinement.Kernel.ConfinesUnixSockets ? null : supervisor?.Connection,
        };
    }
}
