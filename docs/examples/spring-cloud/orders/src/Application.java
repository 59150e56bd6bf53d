package example;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@EnableFeignClients
@RestController
public class Application {
    @FeignClient("billing")
    interface Billing {
        @GetMapping("/bill")
        String bill();
    }

    @Autowired Billing billing;
    @Autowired Environment settings;

    @GetMapping("/order")
    String order() {
        return settings.resolvePlaceholders("orders ${edition} ${currency:EUR}, ") + billing.bill();
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Application.class, arguments);
    }
}
