using System.Runtime.InteropServices;

namespace MgrPlatform.Linux.Sandbox;

/// <summary>
/// Landlock, seccomp, capabilities and no_new_privs bind the calling thread and all that it starts. So a short-lived thread confines
/// itself and starts the process, and the rest of the manager stays unconfined.
/// </summary>
public static unsafe class ConfinedThread
{
    private const int SetNoNewPrivileges = 38, SetFilter = 1;
    private const uint CapabilityVersion = 0x20080522;

    // Without the first, kernels before 5.16 slow a filtered process down to mitigate attacks from code that runs inside it.
    private const int AllowSpeculation = 4, NewListener = 8;

    private static readonly nint SyscallFunction = NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "syscall");
    private static readonly nint SpawnFunction = NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "posix_spawn");
    private static readonly nint ErrnoFunction = NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "__errno_location");

    /// <summary>Returns when the thread no longer exists.</summary>
    /// <param name="ruleset">A Landlock ruleset, or -1.</param>
    /// <param name="filter">A seccomp program, or empty.</param>
    /// <param name="supervisor">Receives the filter's listener.</param>
    /// <returns>The PID of the process; 0 when there is none to start.</returns>
    /// <exception cref="System.ComponentModel.Win32Exception">A step failed, and no process was started.</exception>
    public static int Run(int ruleset, byte[] filter, CallSupervisor? supervisor, SpawnArguments? spawn)
    {
        var capabilityHeader = stackalloc uint[] { CapabilityVersion, 0 };
        var capabilities = stackalloc uint[6];
        SandboxError.Check(Libc.Call(SystemCall.CapGet, (nint)capabilityHeader, (nint)capabilities), "capget");
        for (var index = 0; index < 6; index++)
        {
            capabilities[index] &= index < 3 ? ProcessLimits.KeptCapabilities : 0;
        }

        fixed (byte* instructions = filter)
        {
            var program = stackalloc nint[] { filter.Length / sizeof(Bpf.Instruction), (nint)instructions };
            List<(string Name, Step Step)> steps = [("no_new_privs", new(SystemCall.Prctl, SetNoNewPrivileges, 1))];
            steps.Add(("capset", new(SystemCall.CapSet, (nint)capabilityHeader, (nint)capabilities)));
            if (ruleset >= 0)
            {
                steps.Add(("landlock_restrict_self", new(SystemCall.LandlockRestrictSelf, ruleset, 0)));
            }

            if (filter.Length > 0)
            {
                var flags = AllowSpeculation | (supervisor is null ? 0 : NewListener);
                steps.Add(("seccomp", new(SystemCall.Seccomp, SetFilter, flags, (nint)program)));
            }

            var done = Execute([.. steps.Select(static step => step.Step)], supervisor, spawn);
            return done.Errno == 0
                ? done.ProcessId
                : throw SandboxError.Create(done.Errno, done.StepsDone < steps.Count ? steps[done.StepsDone].Name : "starting /bin/sh");
        }
    }

    private static Job Execute(Step[] steps, CallSupervisor? supervisor, SpawnArguments? spawn)
    {
        var job = new Job
        {
            Syscall = (delegate* unmanaged<nint, nint, nint, nint, nint, nint, nint>)SyscallFunction,
            Spawn = (delegate* unmanaged<nint, nint, nint, nint, nint, nint, nint>)SpawnFunction,
            ErrnoLocation = (delegate* unmanaged<int*>)ErrnoFunction,
            GetTidCall = SystemCall.GetTid.Number,
            WriteCall = SystemCall.Write.Number,
            StepCount = steps.Length,
            Command = spawn is null ? null : spawn.Command,
            Environment = spawn is null ? null : spawn.Environment,
            Actions = spawn is null ? null : spawn.Actions,
            Attributes = spawn is null ? null : spawn.Attributes,
            LastResult = -1,
            Event = SandboxError.Check(Libc.EventFd(0, Libc.CloseOnExec), "eventfd"),
        };
        try
        {
            fixed (Step* first = steps)
            {
                job.Steps = first;
                var error = Libc.CreateThread(out var thread, 0, (delegate* unmanaged<Job*, nint>)&Confine, &job);
                if (error != 0)
                {
                    throw SandboxError.Create(error, "pthread_create");
                }

                try
                {
                    Follow(&job, supervisor);
                }
                catch
                {
                    supervisor?.Dispose(); // The thread may be waiting for it.
                    throw;
                }
                finally
                {
                    _ = Libc.JoinThread(thread, 0); // The thread writes to this stack frame until it exits.
                }
            }
        }
        finally
        {
            Libc.Close(job.Event);
        }

        // While the thread exists, it shares the process's Landlock domain, which would let the process read the manager's memory.
        for (var wait = default(SpinWait); Libc.Call(SystemCall.Tgkill, System.Environment.ProcessId, job.ThreadId) == 0;)
        {
            wait.SpinOnce();
        }

        return job;
    }

    /// <summary>Waits for the thread, whose call of <c>posix_spawn</c> already passes the filter.</summary>
    private static void Follow(Job* job, CallSupervisor? supervisor)
    {
        var entries = stackalloc Libc.PollEntry[2];
        for (var isDone = false; !isDone;)
        {
            entries[0] = new(job->Event);
            entries[1] = new(supervisor?.Listener ?? -1);
            _ = Libc.Poll(entries, 2, -1);
            if (entries[0].Events != 0)
            {
                _ = Libc.ReadEvent(job->Event, out _);
                isDone = Volatile.Read(ref job->IsDone) != 0;
                supervisor?.Listener = Volatile.Read(ref job->LastResult);
            }
            else if ((entries[1].Events & Libc.Readable) != 0)
            {
                supervisor!.HandleCall();
            }
        }
    }

    /// <summary>
    /// Must not allocate or call managed code. The runtime might then load a file, signal other threads for a garbage collection, or
    /// start a background thread that inherits the sandbox. That is also why this is not a managed thread.
    /// </summary>
    [UnmanagedCallersOnly]
    private static nint Confine(Job* job)
    {
        var errno = job->ErrnoLocation();
        job->ThreadId = (int)job->Syscall(job->GetTidCall, 0, 0, 0, 0, 0);
        nint result = 0;
        ulong one = 1;
        while (job->StepsDone < job->StepCount && result >= 0)
        {
            var step = job->Steps + job->StepsDone;
            result = job->Syscall(step->Call, step->First, step->Second, step->Third, 0, 0);
            job->StepsDone += result >= 0 ? 1 : 0;
        }

        if (result < 0)
        {
            job->Errno = *errno != 0 ? *errno : 1;
        }
        else
        {
            job->LastResult = (int)result;
            if (job->Command != null)
            {
                _ = job->Syscall(job->WriteCall, job->Event, (nint)(&one), sizeof(ulong), 0, 0);
                job->Errno = (int)job->Spawn(
                    (nint)(&job->ProcessId), job->Command[0], (nint)job->Actions, (nint)job->Attributes, (nint)job->Command,
                    (nint)job->Environment);
            }
        }

        job->IsDone = 1;
        return job->Syscall(job->WriteCall, job->Event, (nint)(&one), sizeof(ulong), 0, 0);
    }

    /// <summary>A system call with its arguments.</summary>
    private readonly struct Step(SystemCall call, nint first, nint second, nint third = 0)
    {
        public readonly nint Call = call.Number, First = first, Second = second, Third = third;
    }

    /// <summary>All that the thread reads and writes.</summary>
    private struct Job
    {
        public delegate* unmanaged<nint, nint, nint, nint, nint, nint, nint> Syscall, Spawn;
        public delegate* unmanaged<int*> ErrnoLocation;
        public Step* Steps;
        public nint* Command, Environment;
        public void* Actions, Attributes;
        public int GetTidCall, WriteCall, StepCount, Event;
        public int ThreadId, StepsDone, Errno, ProcessId, IsDone;

        /// <summary>The result of the last step: the filter's listener, if one was requested.</summary>
        public int LastResult;
    }
}
