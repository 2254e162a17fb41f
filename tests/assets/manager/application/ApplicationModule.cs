using MgrPlatform.PluginSdk;

public sealed class ApplicationModule : MgrModule
{
    [ModuleCommand("application probes", Permission = "r", Description = "Run the probes")]
    public string Run() => Probes.Run();

    [ModuleCommand("application write", Permission = "rw", Description = "Write next to the assembly, which the sandbox denies")]
    public void Write() => File.WriteAllText(Path.Combine(AppContext.BaseDirectory, "written.txt"), "");
}
