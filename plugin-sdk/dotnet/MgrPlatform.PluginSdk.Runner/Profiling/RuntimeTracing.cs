using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.PluginSdk.Runner.Profiling;

/// <summary>
/// Records this process with EventPipe, the runtime's own tracer. Its supported interface is a Unix socket, which the sandbox denies, so
/// this class calls private methods of .NET. <c>ProfileTests</c> fails if a release of .NET changes them.
/// </summary>
internal static partial class RuntimeTracing
{
    private const BindingFlags AnyAccess = BindingFlags.Public | BindingFlags.NonPublic;
    private const int NetTraceFormat = 1;
    private const uint Verbose = 5;
    private const uint CloseOnExec = 1;

    // Starting or stopping a session during another one's heap walk would repeat the walk.
    private static readonly Lock OneSession = new();

    /// <summary>Returns the trace as a file in memory. The runtime drops the events that do not fit its buffer.</summary>
    /// <exception cref="NotSupportedException">This version of .NET lacks the private methods.</exception>
    public static FileStream Record(string provider, ulong keywords, int bufferMib, Action meanwhile)
    {
        var eventPipe = FindType("EventPipeInternal");
        var format = FindType("EventPipeSerializationFormat");
        var configuration = FindType("EventPipeProviderConfiguration");
        var providers = Array.CreateInstance(configuration, 1);
        var enable = FindMethod(eventPipe, "Enable", typeof(string), format, typeof(uint), providers.GetType());
        var disable = FindMethod(eventPipe, "Disable", typeof(ulong));
        Type[] parameters = [typeof(string), typeof(ulong), typeof(uint), typeof(string)];
        var constructor = configuration.GetConstructor(AnyAccess | BindingFlags.Instance, parameters) ?? throw Missing(configuration.Name);
        providers.SetValue(constructor.Invoke([provider, keywords, Verbose, null]), 0);

        var descriptor = CreateMemoryFile("profile", CloseOnExec);
        if (descriptor < 0)
        {
            throw new IOException($"cannot create a file for the trace: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        using var file = new SafeFileHandle(descriptor, ownsHandle: true);
        var path = $"/proc/self/fd/{descriptor}";
        lock (OneSession)
        {
            var session = enable.Invoke(null, [path, Enum.ToObject(format, NetTraceFormat), (uint)bufferMib, providers]);
            if (session is 0UL)
            {
                throw new NotSupportedException(".NET did not start the trace");
            }

            try
            {
                meanwhile();
            }
            finally
            {
                disable.Invoke(null, [session]);
            }
        }

        return File.OpenRead(path);
    }

    /// <summary>Null for an address outside managed code.</summary>
    public static MethodBase? MethodAt(long address) =>
        (MethodBase?)FindMethod(typeof(StackFrame), "GetMethodFromNativeIP", typeof(nint)).Invoke(null, [(nint)address]);

    private static Type FindType(string name) =>
        typeof(object).Assembly.GetType($"System.Diagnostics.Tracing.{name}") ?? throw Missing(name);

    private static MethodInfo FindMethod(Type type, string name, params Type[] parameters) =>
        type.GetMethod(name, AnyAccess | BindingFlags.Static, parameters) ?? throw Missing($"{type.Name}.{name}");

    private static NotSupportedException Missing(string member) =>
        new($".NET {Environment.Version} lacks {member}, which the profiler needs");

    [LibraryImport("libc", EntryPoint = "memfd_create", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int CreateMemoryFile(string name, uint flags);
}
