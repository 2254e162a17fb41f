using MgrPlatform.CephTool;
using MgrPlatform.Cli;

#if CRUSH_KERNEL
if (MgrPlatform.Linux.Avx2CrushHash.IsSupported)
{
    MgrPlatform.Wire.Maps.Crush.CrushHash.WideKernel = MgrPlatform.Linux.Avx2CrushHash.Hash;
}
#endif

return await CommandLine.RunAsync(ProgramName.AsSubcommand(args));
