namespace ClusterPortal.Server.Access;

public enum SignInOutcome
{
    SignedIn,
    Wrong,
    TooManyTries,
}
