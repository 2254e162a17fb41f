using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using Python.Runtime;

namespace MgrPlatform.SharedRunner;

/// <summary>The one CPython of this process; <c>mgrp_runtime/sharing.py</c> keeps the tenants apart in it.</summary>
internal static class EmbeddedPython
{
    // A statically linked interpreter, such as conda's, names an archive, although a shared library may be installed next to it.
    private const string Question = """
        import sysconfig
        folder, name = sysconfig.get_config_vars('LIBDIR', 'INSTSONAME')
        print(folder, name[:-2] + '.so.1.0' if name.endswith('.a') else name, sep='/')
        """;

    private static readonly Lock Starting = new();
    private static PyObject? _sharing;
    private static string? _obstacle;

    /// <returns>Why that interpreter cannot be embedded; null when it runs.</returns>
    public static string? Start(string interpreter, string sdk)
    {
        lock (Starting)
        {
            try
            {
                _sharing ??= _obstacle is null ? Load(interpreter, sdk) : null;
            }
            catch (Exception error)
            {
                _obstacle = $"{interpreter} cannot be embedded, which needs Python 3.11 or later and its libpython: {error.Message}";
            }

            return _obstacle;
        }
    }

    /// <param name="environment">In JSON.</param>
    public static void Run(Tenant tenant, string environment)
    {
        using (Py.GIL())
        {
            object[] arguments = [tenant.Name, environment, new Action<int, string>(tenant.Print), new Action<int>(tenant.Exited)];
            var converted = Array.ConvertAll(arguments, static argument => argument.ToPython());
            _sharing!.InvokeMethod("Tenant", converted).Dispose();
            Array.ForEach(converted, static argument => argument.Dispose());
        }

        // By name: a reference from here would close a circle that neither collector sees whole.
        tenant.Ending.Register(() =>
        {
            using var held = Py.GIL();
            using var name = tenant.Name.ToPython();
            _sharing.InvokeMethod("end", name).Dispose();
        });
    }

    private static PyObject Load(string interpreter, string sdk)
    {
        using var asked = Process.Start(new ProcessStartInfo(interpreter, ["-c", Question]) { RedirectStandardOutput = true })!;
        Runtime.PythonDLL = asked.StandardOutput.ReadLine() is var library && File.Exists(library)
            ? library
            : throw new FileNotFoundException($"there is no {library}");
        PythonEngine.ProgramName = interpreter;
        PythonEngine.Initialize(setSysArgv: false);
        try
        {
            ForgetAssemblies();
            Py.Import("sys").GetAttr("path").InvokeMethod("append", sdk.ToPython());
            var sharing = Py.Import("mgrp_runtime.sharing");
            sharing.InvokeMethod("install");
            return sharing;
        }
        finally
        {
            PythonEngine.BeginAllowThreads();
        }
    }

    /// <summary>Python.NET notes every assembly for 'import clr', so that no .NET module could be unloaded any more.</summary>
    private static void ForgetAssemblies()
    {
        const BindingFlags Private = BindingFlags.Static | BindingFlags.NonPublic;
        var manager = typeof(Py).Assembly.GetType("Python.Runtime.AssemblyManager")!;
        manager.GetMethod("Shutdown", Private)!.Invoke(null, null);
        ((ConcurrentQueue<Assembly>)manager.GetField("assemblies", Private)!.GetValue(null)!).Clear();
        ((IDictionary)manager.GetField("namespaces", Private)!.GetValue(null)!).Clear();
    }
}
