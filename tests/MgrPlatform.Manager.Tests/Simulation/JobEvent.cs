namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>A situation that the simulation must reach for its checks to mean something.</summary>
internal enum JobEvent
{
    CrashAfterWrite,
    RestartDuringStep,
    RealStepHeldBack,
    PurgeDuringStep,
    UpgradeRefused,
    UpgradeAccepted,
    Done,
}
