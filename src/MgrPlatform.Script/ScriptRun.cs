using System.Diagnostics.CodeAnalysis;
using Jint;
using Jint.Native;
using Jint.Native.Promise;
using Jint.Runtime;
using Jint.Runtime.Modules;

namespace MgrPlatform.Script;

/// <summary>One module's runner on an engine and a thread of its own. To the script it looks like a process.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Its token source has no timer, and is cancelled from other threads at any time.")]
public sealed class ScriptRun
{
    private const int StackBytes = 8 << 20;
    private const int Killed = 137;

    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource<int> _exitCode = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly OrderedDictionary<JsValue, JsValue> _rejected = new(ReferenceEqualityComparer.Instance);
    private readonly StackSampler _sampler;
    private readonly ScriptModules _modules;
    private JsValue _globals = JsValue.Undefined;

    private ScriptRun(ScriptOptions options)
    {
        Options = options;
        _sampler = new StackSampler(this);
        _modules = new ScriptModules(this);
    }

    /// <summary>Completes as soon as an exit is requested, possibly before the thread has stopped.</summary>
    public Task<int> ExitCode => _exitCode.Task;

    /// <summary>
    /// Completes when its thread has exited. Only a long built-in operation, such as multiplying huge BigInts, delays that.
    /// </summary>
    public Task Ended => _ended.Task;

    internal ScriptOptions Options { get; }

    internal EventLoop Loop { get; } = new();

    internal AsyncFlow Flow { get; } = new();

    internal Engine Engine { get; private set; } = null!;

    internal CancellationToken Stopping => _stopping.Token;

    public static ScriptRun Start(ScriptOptions options)
    {
        var run = new ScriptRun(options);
        new Thread(run.Run, StackBytes) { IsBackground = true }.Start();
        if (options.Environment.TryGetValue("MGRP_PROFILE", out var pipes))
        {
            _ = new ScriptProfiler(run._sampler, run.Stopping).ServeAsync(pipes);
        }

        return run;
    }

    /// <summary>Stops the script at its next statement and closes its sockets. Thread-safe.</summary>
    public void Exit(int code = Killed)
    {
        _exitCode.TrySetResult(code);
        _stopping.Cancel();
        Loop.Post(static () => { });
    }

    /// <summary>An Error that the script can catch.</summary>
    internal JavaScriptException Error(string message, string field, string value, bool isSyntax = false)
    {
        var fields = new JsObject(Engine);
        fields.Set(field, value);
        return new JavaScriptException(_globals.Get("error").Call(message, fields, isSyntax));
    }

    private void Run()
    {
        try
        {
            using var engine = Engine = new Engine(Configure);
            engine.Advanced.PromiseRejectionTracker += (_, rejection) =>
            {
                _rejected.Remove(rejection.Promise);
                if (rejection.Operation == PromiseRejectionOperation.Reject)
                {
                    _rejected[rejection.Promise] = rejection.Value ?? JsValue.Undefined;
                }
            };
            _globals = _modules.Require(ModuleResolver.BuiltIn + "globals");
            Turn(() => _modules.Require(Path.Combine(Options.Sdk, "lib", "main.js")).Get("main").Call());
            while (!Stopping.IsCancellationRequested)
            {
                Turn(Loop.Take());
            }
        }
        catch (Exception error)
        {
            // Any exception stops only this module, not the others in the process.
            if (!Stopping.IsCancellationRequested)
            {
                Options.Print(2, error switch
                {
                    MemoryLimitExceededException => $"it took more than {Options.TurnBytes >> 20} MiB of memory without a pause\n",
                    JavaScriptException thrown => $"{thrown.GetJavaScriptErrorString()}\n",
                    _ => $"{error.GetType().Name}: {error.Message}\n",
                });
            }
        }
        finally
        {
            Exit(1);
            _ended.SetResult();
        }
    }

    private void Configure(Options options)
    {
        options.EnableModules(_modules).CancellationToken(Stopping).UseHostFactory(static _ => new ImportMeta());
        options.Constraint(_sampler);
        options.Host.JobCallbacks = Flow;
        options.AgentCanSuspend = false; // Atomics.wait could not be interrupted.
        options.Constraints.StackOverflowGuard = true;
        options.Constraints.RegexTimeout = TimeSpan.FromSeconds(2);
        if (Options.TurnBytes is { } bytes)
        {
            options.LimitMemory(bytes);
        }
    }

    private void Turn(Action job)
    {
        Engine.Constraints.Reset();
        _sampler.BeginTurn();
        try
        {
            job();
        }
        catch (JavaScriptException thrown)
        {
            _globals.Get("uncaught").Call(thrown.Error);
        }

        Engine.Advanced.ProcessTasks();
        foreach (var evaluation in _modules.TakeEvaluations())
        {
            _rejected.Remove(evaluation);
        }

        while (_rejected.Count > 0)
        {
            var reason = _rejected.GetAt(0).Value;
            _rejected.RemoveAt(0);
            _globals.Get("uncaught").Call(reason);
        }

        _sampler.EndTurn();
    }

    private sealed class ImportMeta : Host
    {
        public override List<KeyValuePair<JsValue, JsValue>> GetImportMetaProperties(Module moduleRecord) =>
        [
            new("url", new Uri(moduleRecord.Location!).AbsoluteUri),
            new("filename", moduleRecord.Location),
            new("dirname", Path.GetDirectoryName(moduleRecord.Location)),
        ];
    }
}
