package example;

public interface Orders {
    String order();
}
