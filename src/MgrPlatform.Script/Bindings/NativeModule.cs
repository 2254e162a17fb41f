using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Jint;
using Jint.Native;
using Jint.Runtime;
using Jint.Runtime.Interop;

namespace MgrPlatform.Script.Bindings;

/// <summary>An object of functions that are written in C#; <c>node/native.d.ts</c> declares them.</summary>
internal sealed class NativeModule(ScriptRun run)
{
    public ScriptRun Run => run;

    public JsObject Exports { get; } = new(run.Engine);

    public static JsValue Create(ScriptRun run)
    {
        var native = new NativeModule(run);
        native.AddProcess();
        ByteBinding.AddTo(native);
        FileBinding.AddTo(native);
        SocketBinding.AddTo(native);
        HttpBinding.AddTo(native);
        SdkBinding.AddTo(native);
        return native.Exports;
    }

    /// <summary>The script's own bytes, not a copy.</summary>
    public static Span<byte> Bytes(JsValue view) =>
        view.Get("buffer").AsArrayBuffer().AsSpan((int)view.Get("byteOffset").AsNumber(), (int)view.Get("byteLength").AsNumber());

    public static bool IsForScript(Exception error) => error is IOException or UnauthorizedAccessException or ArgumentException
        or FormatException or SocketException or HttpRequestException or CryptographicException or NotSupportedException;

    public JsValue Buffer(byte[] bytes) => run.Engine.Intrinsics.ArrayBuffer.Construct(bytes);

    public JsValue List(params IEnumerable<JsValue> items) => new JsArray(run.Engine, items.ToArray());

    public void Function(string name, Func<JsValue[], JsValue> call) => Exports.Set(name, new ClrFunction(run.Engine, name, (_, args) =>
    {
        try
        {
            return call(args);
        }
        catch (Exception error) when (IsForScript(error))
        {
            throw Translate(error);
        }
    }));

    public void Action(string name, Action<JsValue[]> call) => Function(name, args =>
    {
        call(args);
        return JsValue.Undefined;
    });

    /// <summary>Passes a stream's data to the script with backpressure. The last callback gets null, or the error.</summary>
    public async Task PumpAsync(Func<Task<Stream>> open, JsValue data, CancellationToken cancellationToken)
    {
        // Read far enough ahead to notice a closed connection while a busy script has unread data.
        var room = new SemaphoreSlim(256);
        var buffer = new byte[16 * 1024];
        try
        {
            await using var stream = await open();
            while (await stream.ReadAsync(buffer, cancellationToken) is > 0 and var count)
            {
                var chunk = buffer[..count];
                await room.WaitAsync(cancellationToken);
                run.Loop.Post(() =>
                {
                    room.Release();
                    data.Call(JsValue.Null, Buffer(chunk));
                });
            }

            run.Loop.Post(() => data.Call(JsValue.Null, JsValue.Null));
        }
        catch (Exception error)
        {
            run.Loop.Post(() => data.Call(Translate(error).Error)); // Ignored if the script has closed the stream.
        }
    }

    private JavaScriptException Translate(Exception error)
    {
        var code = error.GetBaseException() switch
        {
            FileNotFoundException or DirectoryNotFoundException => "ENOENT",
            IOException { HResult: 17 } => "EEXIST",
            IOException { HResult: 28 } => "ENOSPC",
            IOException { HResult: 13 } or UnauthorizedAccessException => "EACCES",
            SocketException { SocketErrorCode: SocketError.AccessDenied } => "EACCES",
            SocketException { SocketErrorCode: SocketError.ConnectionRefused } => "ECONNREFUSED",
            SocketException { SocketErrorCode: SocketError.ConnectionReset } => "ECONNRESET",
            SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain } => "ENOTFOUND",
            SocketException { SocketErrorCode: SocketError.TimedOut } => "ETIMEDOUT",
            ArgumentException or FormatException or CryptographicException => "EINVAL",
            _ => "EIO",
        };

        // Only the outer message names the path or port, which a sandbox must grant.
        var cause = code == "EACCES" ? error : error.GetBaseException();
        return run.Error($"{code}: {cause.Message}", "code", code);
    }

    private void AddProcess()
    {
        JsObject facts = new(run.Engine), environment = new(run.Engine);
        foreach (var (name, value) in run.Options.Environment)
        {
            environment.Set(name, value);
        }

        facts.Set("env", environment);
        facts.Set("pid", Environment.ProcessId);
        facts.Set("execPath", Environment.ProcessPath);
        facts.Set("folder", run.Options.Environment.GetValueOrDefault("MGRP_PATH", "/"));
        facts.Set("hostname", Environment.MachineName);
        facts.Set("arch", RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant());
        Exports.Set("facts", facts);
        Function("now", _ => run.Loop.Now);
        Action("print", args => run.Options.Print((int)args[0].AsNumber(), args[1].ToString()));
        Action("unschedule", args => run.Loop.Unschedule((long)args[0].AsNumber()));
        Function("schedule", args =>
        {
            var callback = args[1]; // The engine uses the array again.
            return run.Loop.Schedule(args[0].AsNumber(), () => callback.Call());
        });
        Action("collectWhenIdle", static _ => IdleCollector.Request());
        Action("exit", args =>
        {
            run.Exit(TypeConverter.ToInt32(args.At(0)));
            throw new ExecutionCanceledException();
        });
    }
}
