using System.Runtime.InteropServices;
using System.Text.Json;
using MgrPlatform.PluginSdk;

namespace Native;

public sealed record Answer(int Number);

public sealed class Greeter : MgrModule
{
    [ModuleCommand("native", Permission = "r", Description = "Call C, and serialize a type of its own")]
    public string Call() => JsonSerializer.Serialize(new Answer(Seven()));

    [ModuleCommand("native copies", Permission = "r", Description = "How often its assembly is in this process")]
    public string Copies()
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
        return $"{AppDomain.CurrentDomain.GetAssemblies().Count(assembly => assembly.GetName().Name == "native_net")}";
    }

    [DllImport("seven", EntryPoint = "seven")]
    private static extern int Seven();
}
